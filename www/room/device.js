// The secret by which a room knows that this browser has a node's data. It must be as durable as that data, so it is in
// IndexedDB, too. A browser that is killed loses its last changes to `localStorage`.

/** No cluster can have this name. */
const DATABASE = "tabraft:this device";
const STORE = "meta";
const KEY = "secret";

const random = () => Array.from(crypto.getRandomValues(new Uint32Array(4)), (it) => it.toString(16).padStart(8, "0")).join("");

/** Reads it, or makes it. That is one transaction, so all pages get the same. */
export const secret = () =>
  new Promise((done, fail) => {
    const opening = indexedDB.open(DATABASE);
    opening.onerror = fail;
    opening.onupgradeneeded = () => opening.result.createObjectStore(STORE);
    opening.onsuccess = () => {
      const transaction = opening.result.transaction(STORE, "readwrite", { durability: "strict" });
      const store = transaction.objectStore(STORE);
      const [found, made] = [store.get(KEY), random()];
      found.onsuccess = () => found.result ?? store.add(made, KEY);
      transaction.oncomplete = () => done(found.result ?? made);
      transaction.onabort = fail;
      opening.result.close();
    };
  }).catch(() => {
    throw new Error("This browser lets the page store nothing. Allow cookies and site data for this address, then reload.");
  });
