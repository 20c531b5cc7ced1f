import { readFile } from "node:fs/promises";

const urlOf = (code) => `data:text/javascript,${encodeURIComponent(code)}`;

/** Imports a script of `www` in Node.js. `imports` has the code that stands in for each module that needs a browser. */
export const load = async (path, imports) => {
  const code = await readFile(new URL(`../../www/${path}`, import.meta.url), "utf8");
  return import(urlOf(code.replace(/ from "(\..+)";/g, (_, name) => ` from "${urlOf(imports[name])}";`)));
};
