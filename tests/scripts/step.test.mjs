// How a step of an experiment takes a person's presses.
import assert from "node:assert/strict";
import { test } from "node:test";

import { load } from "./load.mjs";

const { Attempt } = await load("experiments/step.js", {
  "./lab.js": `export let Astray, EVERY_MS, PATIENCE_MS, isOverdue, isSetback, noticeOf;
    export const clock = () => 0, guards = new Map(), sleep = () => globalThis.onSleep(), valueOf = (value) => value;`,
  "./needs.js": "export let HEALTHY, firstLack, fits, keepsSettings, memberIds, sameRun;",
  "./writes.js": "export let offerKey;",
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

test("a step asks for an action only after it has noted the state that it compares with", async () => {
  let writes = 0;
  let looks = 0;
  globalThis.onSleep = () => assert.ok(++looks < 10, "the step has missed the write");
  const step = {
    ask: "Press Write.",
    before: (lab) => (lab.from = writes),
    seen: (lab) => writes > lab.from,
  };
  const writeWhenAsked = (_number, _state, _sentence, _at, details) => {
    if (!details.isPreparing) writes = 1;
  };
  const lab = { status() {}, keep() {} };
  await new Attempt({ experiment: { steps: [step] }, lab, how: {}, guidance: {}, progress: {}, tell: writeWhenAsked }, 0).take();
});
