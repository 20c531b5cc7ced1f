// How experiments judge a read, with a made-up log.
import assert from "node:assert/strict";
import { test } from "node:test";

import { load } from "./load.mjs";

const lab = "export class Astray extends Error {}; export const client = { get: (key) => tabraft.get(key) };";
const { readKey, shortened } = await load("experiments/keys.js", { "./lab.js": lab });
const LONG = "ü”".repeat(100);
const FIRST = { index: 1, kind: "put", key: "k", value: "first" };

/** The answers that count as right after these committed entries. */
const accepted = async (...later) => {
  const log = [FIRST, ...later];
  const status = { nodes: [{ id: 1, state: "running", firstIndex: 1, commit: log.length, applied: log.length }] };
  const right = [];
  for (const answer of ["first", LONG, null]) {
    globalThis.tabraft = { get: () => answer, status: () => status, entry: (index) => [{ node: 1, key: "k", ...log[index - 1] }] };
    if ((await readKey(status, FIRST, 0)).isRight) right.push(answer);
  }
  return right;
};

test("only the result of the committed writes is right", async () => {
  const put = { kind: "put", value: shortened(LONG) };
  assert.deepEqual(await accepted(), ["first"]);
  assert.deepEqual(await accepted(put), [LONG]);
  assert.deepEqual(await accepted(put, { kind: "delete" }), [null]);
  assert.deepEqual(await accepted({ ...put, ignored: true }), ["first"]);
  assert.deepEqual(await accepted({ ...put, key: "other" }), ["first"]);
  assert.deepEqual(await accepted({ ...put, kind: "cas" }), ["first", LONG]);
});
