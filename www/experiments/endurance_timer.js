// A worker that answers after a delay. Browsers slow down the timers of a hidden page, but not those of its workers.

onmessage = ({ data: { id, ms } }) => setTimeout(() => postMessage(id), ms);
