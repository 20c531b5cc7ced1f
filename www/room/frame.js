// The messages of a room's WebSocket. web/program/src/room/frame.rs describes them.

export const PAGE = 0;
export const [OPEN, CLOSE, JSON_TEXT, CHANNEL, PART, LAST_PART, ACK] = [0, 1, 2, 3, 4, 5, 6];
const HEADER_BYTES = 5;

/** @type {(stream: number, kind: number, content: Uint8Array) => Uint8Array<ArrayBuffer>} */
export const encode = (stream, kind, content) => {
  const message = new Uint8Array(HEADER_BYTES + content.length);
  new DataView(message.buffer).setUint32(0, stream);
  message[HEADER_BYTES - 1] = kind;
  message.set(content, HEADER_BYTES);
  return message;
};

/** @type {(message: ArrayBuffer) => [stream: number, kind: number, content: Uint8Array]} */
export const decode = (message) => {
  const header = new DataView(message);
  return [header.getUint32(0), header.getUint8(HEADER_BYTES - 1), new Uint8Array(message, HEADER_BYTES)];
};
