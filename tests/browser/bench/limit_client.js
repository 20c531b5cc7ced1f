// The client of the limit. It sends the puts of one turn of the event loop as one batch, and has the name of tabraft's
// client, so that the same load can use both. Keys and values must be ASCII.
const [leader, answers] = ["leader", "client"].map((name) => new BroadcastChannel(`limit:${name}`));
const encoder = new TextEncoder();
const waiting = [];
let [texts, bytes] = [[], 0];

const flush = () => {
  const batch = new Uint8Array(4 + bytes);
  new DataView(batch.buffer).setUint32(0, texts.length / 2);
  texts.reduce((at, text) => at + encoder.encodeInto(text, batch.subarray(at)).written, 4);
  leader.postMessage(batch);
  [texts, bytes] = [[], 0];
};
answers.onmessage = ({ data: count }) => waiting.splice(0, count).forEach((done) => done());

window.tabraft = {
  answers,
  put: (key, value) => new Promise((done) => {
    if (!texts.length) queueMicrotask(flush);
    texts.push(key, value);
    bytes += key.length + value.length;
    waiting.push(done);
  }),
};
