// Counts the flushed transactions and the channel messages of a page or a worker, and reports both on request.
(() => {
  const counts = { flushes: 0, messages: 0 };
  const { transaction } = IDBDatabase.prototype;
  const { postMessage } = BroadcastChannel.prototype;
  IDBDatabase.prototype.transaction = function (stores, mode, options) {
    if (mode === "readwrite" && options?.durability === "strict") counts.flushes++;
    return transaction.call(this, stores, mode, options);
  };
  BroadcastChannel.prototype.postMessage = function (message) {
    if (this.name !== "bench-counts") counts.messages++;
    postMessage.call(this, message);
  };
  const channel = new BroadcastChannel("bench-counts");
  channel.onmessage = ({ data }) => data === "report" && channel.postMessage(counts);
})();
