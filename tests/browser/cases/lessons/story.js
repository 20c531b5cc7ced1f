// Goes through a story with its questions and back again, and collects in `faults` what scrolls, overlaps or moves.
const all = (selector) => [...document.querySelectorAll(selector)];
const part = (name) => document.querySelector(`[data-testid=story-${name}]`);
const frame = () => new Promise(requestAnimationFrame);
const overlap = (a, b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 1 && b.top < a.bottom - 1;
const places = () => JSON.stringify(all(".story-stage, .story-buttons button").map((it) => it.getBoundingClientRect()));

async function press(name) {
  part(name).click();
  do await frame();
  while (!part("step").dataset.claims.includes("drawn=true"));
}

const count = Number(part("count").textContent.split(" ").pop());
const first = places();
const faults = [];

function check(step) {
  const fail = (what) => faults.push(`step ${step}: ${what}`);
  if (places() !== first) fail("the picture or the buttons have moved");
  for (const it of all(".story, .story > header, .story-status, .labels > div, .story-client, .story-row, :is(.story-buttons, .story-text) button")) {
    if (it.scrollWidth > it.clientWidth + 1) fail(`too wide: ${it.textContent.slice(0, 40)}`);
  }
  if (all(".story").some((it) => it.scrollHeight > it.clientHeight)) fail("the page scrolls");
  const things = all(".story h1:not(.cover, .unseen), .labels > div, .story-log :is(b, p), .story-client, .flights b, .story-text p, .story-row :is(small, b, em), .story-status > :not(button)");
  const boxes = things.map((it) => it.getBoundingClientRect());
  boxes.forEach((box, place) => {
    const other = boxes.slice(0, place).findIndex((it) => overlap(it, box));
    if (other >= 0) fail(`${things[place].textContent} covers ${things[other].textContent}`);
  });
}

for (let step = 1; step < count; step++) {
  await press("next");
  if (!part("step").dataset.claims.includes("asks=true")) continue;
  check(`${step}, question`);
  await press(part("answer-1") ? "answer-1" : "next");
  if (places() !== first) faults.push(`step ${step + 1}: the verdict has moved the picture`);
}
// Coming back from one's own moves shows the end of a step.
await press("try");
await press("next");
for (let step = count; step > 0; step--) {
  check(step);
  await press("back");
}
