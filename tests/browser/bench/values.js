// The n-th value of this size. Browsers compress what they store, so values are random letters. They are cut from one long
// text, because making them must cost little.
globalThis.letters ??= new TextDecoder().decode(new Uint8Array(1 << 20).map(() => 48 + Math.random() * 64));
const valueAt = (n, bytes) => {
  const from = (n * bytes) % (letters.length - bytes - 1);
  return letters.slice(from, from + bytes);
};
