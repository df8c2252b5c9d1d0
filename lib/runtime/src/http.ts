/** The steps that every HTTP client and server here repeats. Deadlines and error classes are the caller's. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { Agent, ClientRequest, IncomingMessage } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import { isIP, type ListenOptions, type LookupFunction, type Server } from 'node:net';
import { text } from 'node:stream/consumers';

/** @returns the port that it listens on, or 0 for a Unix socket. @throws EADDRINUSE, EACCES, … */
export async function listen(server: Server, options: ListenOptions): Promise<number> {
  await once(server.listen(options), 'listening');
  // Running out of file descriptors refuses a client, and must not end the process.
  server.on('error', () => {});
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

/** Sends the request, and resolves when the head of the response has arrived. */
export function responseOf(outgoing: ClientRequest, body?: string): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    outgoing.on('response', resolve).on('error', reject).end(body);
  });
}

/** The whole body; null as soon as it exceeds the limit, which also destroys the stream. */
export async function readLimited(
  stream: AsyncIterable<Buffer>,
  limitBytes: number,
): Promise<Buffer | null> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    if (size > limitBytes) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks, size);
}

export function closeIdleSockets(agent: Agent): void {
  for (const sockets of Object.values(agent.freeSockets))
    for (const socket of sockets ?? []) socket.destroy();
}

export interface ApiServerAddress {
  readonly host: string;
  readonly port: number;
  /** PEM of the authority that signed its certificate. */
  readonly caFile: string;
  /** Read for each request, because the kubelet renews the token. */
  readonly tokenFile: string;
}

/** One request to the Kubernetes API with the pod's service account, for programs that need no full client. */
export async function callApiServer(
  { host, port, caFile, tokenFile }: ApiServerAddress,
  options: RequestOptions & { readonly headers: Readonly<Record<string, string>> },
  body?: object,
): Promise<{ readonly status: number; readonly text: string }> {
  const [ca, token] = await Promise.all([readFile(caFile), readFile(tokenFile, 'utf8')]);
  const headers = { ...options.headers, authorization: `Bearer ${token.trim()}` };
  const outgoing = request({ ...options, host, port, ca, headers });
  const response = await responseOf(outgoing, body && JSON.stringify(body));
  return { status: response.statusCode ?? 0, text: await text(response) };
}

/** The `lookup` option of a socket, from a function that finds one address. */
export function lookupWith(addressOf: (name: string) => Promise<string>): LookupFunction {
  return (name, options, done) => {
    addressOf(name).then(
      (address) => {
        const family = isIP(address);
        if (options.all === true) done(null, [{ address, family }]);
        else done(null, address, family);
      },
      (error: NodeJS.ErrnoException) => done(error, ''),
    );
  };
}
