import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { temporaryFolder } from './temporary-folder.ts';

export interface Asked {
  readonly method: string;
  readonly url: URL;
  readonly body: string;
}

/** The status, body and extra headers of a response. */
export type Answer = readonly [status: number, body: object, headers?: object];

/** A refusal as the API server writes one. */
export function refusal(code: number, reason: string, message = reason): Answer {
  return [code, { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, reason, message }];
}

/** An API server that says what the test wants; null: it hangs up. @returns the path of its kubeconfig */
export async function fakeApi(
  t: TestContext,
  answer: (asked: Asked) => Answer | null,
  user: object = { token: 't' },
): Promise<string> {
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const { method = '', url = '' } = request;
      const body = Buffer.concat(chunks).toString('utf8');
      const answered = answer({ method, url: new URL(url, 'http://api'), body });
      if (answered === null) return void request.socket.destroy();
      const [status, document, headers] = answered;
      response.writeHead(status, { 'content-type': 'application/json', ...headers });
      response.end(JSON.stringify(document));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  const cluster = { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true };
  const file = join(temporaryFolder(t), 'kubeconfig');
  const config = {
    ...{ apiVersion: 'v1', kind: 'Config', 'current-context': 'test' },
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  };
  writeFileSync(file, JSON.stringify(config));
  return file;
}
