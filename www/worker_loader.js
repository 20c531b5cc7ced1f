// Starts a replica's worker. The page's first message contains the program, compiled once for all its
// workers. Without it, the worker compiles its own. All later messages go to the program. The query is the
// page's build number. The first message may also name a script that must run before the program.
const build = location.search;
const loading = import(`./worker.js${build}`);

const load = async ({ data }) => {
  try {
    const [{ default: start }, prelude] = await Promise.all([loading, data.prelude && import(data.prelude.script)]);
    await prelude?.default(data.prelude);
    await start({ module_or_path: data.program ?? new URL(`worker_bg.wasm${build}`, location.href) });
  } catch (error) {
    reportError(error);
  }
};
addEventListener("message", load, { once: true });
