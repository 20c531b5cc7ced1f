// Makes the channels of the room's cluster reach all devices. Other channels stay the browser's.
//
// After the channel's name, a message has a byte that says what follows.

const BYTES = 0;
const JSON_TEXT = 1;
/** Bytes that may be dropped when the network can't keep up. Raft and its clients repeat them. */
const LOSSY = 2;
const LOSSY_CHANNELS = /:(node:\d+|nodes|nodes:\d+-\d+|client:\w+)$/;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

export const shareChannels = (connection, cluster) => {
  const Own = BroadcastChannel;
  /** The ends that listen, each with its listener. */
  const ends = new Map();

  connection.on("open", () => ends.forEach((_, { name }) => connection.tell({ listen: name })));
  connection.on("bytes", (bytes) => {
    const at = 1 + bytes[0];
    const name = decoder.decode(bytes.subarray(1, at));
    const body = bytes.subarray(at + 1);
    const data = bytes[at] === JSON_TEXT ? JSON.parse(decoder.decode(body)) : body;
    for (const end of [...ends.keys()]) if (end.name === name) ends.get(end)?.({ data });
  });

  globalThis.BroadcastChannel = class {
    constructor(name) {
      if (!name.includes(cluster)) return new Own(name);
      this.name = name;
      this.kindOfBytes = LOSSY_CHANNELS.test(name) ? LOSSY : BYTES;
    }

    set onmessage(listener) {
      if (!listener) {
        this.close();
        return;
      }
      ends.set(this, listener);
      connection.tell({ listen: this.name });
    }

    postMessage(data) {
      const name = encoder.encode(this.name);
      const [kind, body] = data instanceof Uint8Array ? [this.kindOfBytes, data] : [JSON_TEXT, encoder.encode(JSON.stringify(data))];
      const message = new Uint8Array(name.length + 2 + body.length);
      message.set([name.length, ...name, kind]);
      message.set(body, name.length + 2);
      connection.send(message);
    }

    close() {
      const isLast = ends.delete(this) && ![...ends.keys()].some(({ name }) => name === this.name);
      if (isLast) connection.tell({ ignore: this.name });
    }
  };
};
