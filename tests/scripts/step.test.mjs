// How a step of an experiment takes a person's presses.
import assert from "node:assert/strict";
import { test } from "node:test";

import { load } from "./load.mjs";

const { Attempt } = await load("experiments/step.js", {
  "./lab.js": `export let Astray, EVERY_MS, PATIENCE_MS, isOverdue, isSetback, noticeOf;
    export const clock = () => 0, guards = new Map(), sleep = () => globalThis.onSleep(), valueOf = (value) => value;`,
  "./needs.js": "export let HEALTHY, firstLack, fits, memberIds, sameRun, settingsAre;",
});

for (const needed of [1, 2]) {
  test(`a button that is pressed again and again acts as often as its step needs: ${needed}`, async () => {
    let [acts, presses] = [0, 0];
    const guidance = {};
    globalThis.onSleep = () => {
      if (++presses > 10) return;
      guidance.wantsHelp = true;
      guidance.onHelp();
    };
    const steps = [{ button: "Add a node", act: () => acts++, seen: () => acts >= needed }];
    await new Attempt({ experiment: { steps }, lab: { status() {}, keep() {} }, how: {}, guidance, progress: {}, tell() {} }, 0).take();
    assert.equal(acts, needed);
  });
}
