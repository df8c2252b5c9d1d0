/** The program of the pod that `radondb drill` creates. */
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { DRILL_LOGIN_DIR, DRILL_PORT, type DrillCalls } from '@radondb/api';
import { storeMounts } from '@radondb/api/backup';
import { aborted, messageOf } from '@radondb/runtime';
import { listen } from '@radondb/runtime/http';
import type { WorkerMain } from '@radondb/runtime/worker';
import { purge } from './purge.ts';
import { Writer } from './writer.ts';

export const main: WorkerMain<never> = async (_input, { signal }) => {
  const { env } = process;
  const read = (key: string): string => readFileSync(join(env[DRILL_LOGIN_DIR] ?? '', key), 'utf8');
  const writer = new Writer();
  const calls: DrillCalls = {
    ping: () => Promise.resolve(null),
    async start(load) {
      const { host, port } = load.address ?? { host: read('host'), port: Number(read('port')) };
      const ssl = { ca: read('ca.crt'), verifyIdentity: load.address === undefined };
      const account = { user: read('username'), password: read('password') };
      await writer.start({ host, port, ssl, ...account, database: read('database') }, load);
      return `${host}:${port}`;
    },
    stop: () => writer.stop(),
    purge: ({ store, id }) => purge(store, id, storeMounts(env)).then(() => null),
  };
  const answer = async (request: IncomingMessage): Promise<unknown> => {
    const [, id, name = ''] = request.url?.split('/') ?? [];
    // In a local cluster, other users of the machine can reach the port, but cannot read the UID.
    if (id !== env['POD_UID'] || !Object.hasOwn(calls, name)) throw new Error('No such call');
    return await calls[name as keyof DrillCalls]((await json(request)) as never);
  };
  const server = createServer((request, response) => {
    answer(request).then(
      (value) => response.end(JSON.stringify(value)),
      (error: unknown) => response.writeHead(500).end(JSON.stringify(messageOf(error))),
    );
  });
  await listen(server, { host: env['RADONDB_LOOPBACK_HOST'] ?? '127.0.0.1', port: DRILL_PORT });
  await aborted(signal);
};
