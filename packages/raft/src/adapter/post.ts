// This package is compiled without the types of Node.
declare function fetch(url: string, init: object): Promise<{ ok: boolean; status: number }>;

/** See `Adapter.post`. A TypeError fails the run, so a wrong URL cannot pass for a refusal. */
export async function post(url: string, json: unknown): Promise<boolean> {
  const headers = { "content-type": "application/json" };
  const init = { method: "POST", headers, body: JSON.stringify(json), redirect: "manual" } as const;
  const wrongUrl = (problem: string) =>
    new TypeError(`adapter.post() needs a route of this node, got ${url}: ${problem}`);
  const response = await fetch(url, init).catch((error: Error) => {
    const { code, message } = Object(error.cause ?? error);
    if (code !== "ECONNRESET") throw wrongUrl(message);
  });
  if (response?.status === 404)
    throw wrongUrl("a POST has the status 404; use fetch for other methods");
  return response?.ok ?? false;
}
