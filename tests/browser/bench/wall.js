// The wall-clock time in milliseconds. It is more precise than `Date`, and the same in all processes. A delay
// between a tick of `Date` and reading the other clock makes the difference too small, so this takes the
// largest of several.
const skew = Math.max(...Array.from({ length: 8 }, () => {
  const before = Date.now();
  while (Date.now() === before);
  return Date.now() - performance.now();
}));
const wallMs = () => performance.now() + skew;
