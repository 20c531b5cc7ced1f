// A worker that ticks at the interval that it is sent. Browsers slow down the timers of a hidden page, but not those of its workers.

onmessage = ({ data: ms }) => setInterval(() => postMessage(Date.now()), ms);
