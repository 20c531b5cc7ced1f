// The rest of the program: functions that a first visit doesn't call. They are in a second file, which start.js loads
// soon after the page has opened. If one of them is called before that, the page waits for the file.

const REST = new URL(import.meta.url.replace(/\.js\b.*/, "_rest.wasm"));
let rest;
let isThere = false;

/// The rest puts its functions into the program's table, in place of these.
/// Each is named after its index there.
const placeholders = new Proxy({}, { get: (_, index) => placeholder(Number(index)) });

const placeholder = (index) => (...args) => {
  rest ??= new WebAssembly.Module(restAtOnce());
  join();
  return wasm.table.get(index)(...args);
};

function join() {
  if (isThere) return;
  new WebAssembly.Instance(rest, { first: wasm });
  isThere = true;
}

function restAtOnce() {
  const request = new XMLHttpRequest();
  request.open("GET", REST, false);
  // A synchronous request can only return text. In this character set, the lower half of each character is a byte.
  request.overrideMimeType("text/plain; charset=x-user-defined");
  let problem = "the server doesn't answer";
  try {
    request.send();
    const text = request.response;
    if (request.status === 200) return new Uint8Array(text.length).map((_, at) => text.charCodeAt(at));
    problem = `the server answers ${request.status}`;
  } catch {
    // There is no connection.
  }
  // loading.js shows errors of this type, and offers to reload the page.
  const error = new WebAssembly.RuntimeError(`a part of it is missing, and ${problem}`);
  reportError(error);
  throw error;
}

export async function fetchRest(compile) {
  rest ??= await compile(REST);
}

/// Fetches the rest and joins it with the program, however often that fails.
export async function loadRest(compile) {
  for (let pause = 1_000; !isThere; pause = Math.min(2 * pause, 60_000)) {
    try {
      await fetchRest(compile);
      join();
    } catch {
      await new Promise((over) => setTimeout(over, pause));
    }
  }
}
