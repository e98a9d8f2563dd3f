// Stubs that send a Raft's HTTP requests over the simulated network. Copy this file next to your
// adapter. `raft-stress help typescript-raft#rafts-that-use-http` shows how to use it.

/** `idOf` returns the id of the node at a URL. */
export function stubFetch(adapter, idOf) {
  globalThis.fetch = (address, { method = "GET", body, signal } = {}) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      signal?.addEventListener("abort", () => reject(signal.reason));
      const url = new URL(address);
      const type = url.pathname.split("/").at(-1);
      const request = { type, method, url: url.pathname + url.search };
      adapter
        .call(idOf(url), { ...request, body: body && JSON.parse(body) })
        .then(({ status, body }) => resolve(new Response(JSON.stringify(body), { status })))
        .catch(reject);
    });
}

/** Sends the requests of axios through the stub of fetch. */
export function stubAxios(axios) {
  axios.defaults.adapter = async (config) => {
    const timeout = config.timeout && AbortSignal.timeout(config.timeout);
    const signal = AbortSignal.any([config.signal, timeout].filter(Boolean));
    const fail = (code, response) =>
      Promise.reject(new axios.AxiosError(code, code, config, {}, response));
    const options = { method: config.method.toUpperCase(), body: config.data, signal };
    const reply = await fetch(axios.getUri(config), options).catch(() =>
      fail(signal.aborted ? "ECONNABORTED" : "ECONNREFUSED"),
    );
    const response = { status: reply.status, data: await reply.text(), headers: {}, config };
    const isError = config.validateStatus?.(reply.status) === false;
    return isError ? fail("ERR_BAD_RESPONSE", response) : response;
  };
}

/** Returns a function that passes a request to the first Express app that listens. */
export function stubExpress(express) {
  let app;
  express.application.listen = function (...args) {
    app ??= this;
    if (typeof args.at(-1) === "function") queueMicrotask(args.at(-1));
    return { on() {}, close() {} };
  };
  return ({ method, url, body }) =>
    new Promise((resolve, reject) => {
      const send = (body) => resolve(JSON.parse(JSON.stringify({ status: res.statusCode, body })));
      const res = { statusCode: 200, send, json: send, end: send, setHeader() {}, getHeader() {} };
      const next = (error) => reject(error ?? new Error(`no route for ${method} ${url}`));
      app.handle({ method, url, body, headers: {} }, res, next);
    });
}
