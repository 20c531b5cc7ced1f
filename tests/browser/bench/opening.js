// Runs before the page's own scripts. `window.opening` resolves with the times of the first picture and the first write.
const picture = new Promise((drawn) => {
  const observer = new MutationObserver(() => {
    if (!document.querySelector("body > main")) return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => drawn(performance.now())));
  });
  observer.observe(document, { childList: true, subtree: true });
});

window.opening = new Promise((there) => addEventListener("tabraft", there)).then(async () => {
  await window.tabraft.ready;
  await window.tabraft.put("first", "1", { timeoutMs: 30000 });
  const writeMs = performance.now();
  const requests = performance.getEntriesByType("resource").map((it) => [it.name.split("/").pop(), it.startTime, it.responseEnd]);
  return { pictureMs: await picture, writeMs, requests };
});
