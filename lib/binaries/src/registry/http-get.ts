/** GET requests that follow redirects and honor the proxy variables, which `fetch` ignores. */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';

const MAX_REDIRECTS = 5;
const IDLE_TIMEOUT_MS = 30_000;

export type Transport = {
  readonly env: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
  /** Limits silence only, so that a slow download may take any time. */
  readonly idleTimeoutMs?: number;
};

/** The headers go only to the first origin: a blob store must not get the registry's token. */
export async function httpGet(
  first: URL,
  headers: Readonly<Record<string, string>>,
  transport: Transport,
): Promise<IncomingMessage> {
  let url = first;
  for (let count = 0; count <= MAX_REDIRECTS; count += 1) {
    const response = await send(url, url.origin === first.origin ? headers : {}, transport);
    const { location } = response.headers;
    if (location === undefined || ![301, 302, 303, 307, 308].includes(response.statusCode ?? 0))
      return response;
    response.destroy();
    url = new URL(location, url);
    if (first.protocol === 'https:' && url.protocol !== 'https:')
      throw new Error(`${first.host} redirects to an address without TLS`);
  }
  throw new Error(`${first.host} redirects more than ${MAX_REDIRECTS} times`);
}

function send(
  url: URL,
  headers: Readonly<Record<string, string>>,
  { env, signal, idleTimeoutMs: timeout = IDLE_TIMEOUT_MS }: Transport,
): Promise<IncomingMessage> {
  const client = url.protocol === 'https:' ? https : http;
  const agent = new client.Agent({ proxyEnv: proxyEnvironment(url, env), timeout });
  const options = { agent, signal, headers: { 'user-agent': 'radondb-mysql', ...headers } };
  return new Promise((resolve, reject) => {
    let response: IncomingMessage | undefined;
    const request = client.get(url, options, (received) => {
      response = received;
      resolve(received);
    });
    request.on('timeout', () => {
      (response ?? request).destroy(new Error(`no data arrived for ${timeout / 1_000} s`));
    });
    request.on('error', (error: NodeJS.ErrnoException) => {
      // Node quotes the proxy's address with its password.
      const reason = error.message.replaceAll(/\/\/\S*@/g, '//') || error.code;
      reject(new Error(`Cannot reach ${url.host}: ${reason}`));
    });
  });
}

/** `npm start` passes the proxy of `.npmrc` on in the `npm_config_` variables. */
function proxyEnvironment(url: URL, env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const variable = url.protocol === 'https:' ? 'https_proxy' : 'http_proxy';
  const names = [variable, variable.toUpperCase(), 'npm_config_https_proxy', 'npm_config_proxy'];
  const name = names.find((it) => (env[it] ?? '') !== '');
  if (name === undefined) return {};
  const value = env[name] ?? '';
  const proxy = URL.parse(value.includes('://') ? value : `http://${value}`);
  if (proxy === null || !/^https?:$/.test(proxy.protocol))
    throw new Error(`${name} must be the address of an HTTP or HTTPS proxy`);
  const exceptions = env['no_proxy'] || env['NO_PROXY'] || env['npm_config_noproxy'];
  return { [variable]: proxy.href, NO_PROXY: exceptions };
}
