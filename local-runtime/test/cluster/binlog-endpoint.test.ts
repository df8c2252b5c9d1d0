import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { BINLOG_PORT } from '@radondb/api/agent-protocol';
import { pino } from 'pino';
import { freePorts } from '../../../test/support/machine/ports.ts';
import { BinlogEndpoint } from '../../src/cluster/binlog-endpoint.ts';

const [FIRST, SECOND] = ['127.71.39.1', '127.71.39.2'];

test("it follows the primary, keeps the client's address, and ends streams of the former one", async (t) => {
  for (const host of [FIRST, SECOND]) {
    const server = createServer((it) =>
      it
        .on('error', () => {})
        .resume()
        .write(`${it.remoteAddress} to ${host}`),
    );
    await once(server.listen(BINLOG_PORT, host), 'listening');
    t.after(() => server.close());
  }
  const [port] = await freePorts(1);
  const endpoint = new BinlogEndpoint(pino({ level: 'silent' }));
  t.after(() => endpoint.close());
  const dial = (localAddress = '127.0.0.1') => connect({ host: '127.0.0.1', port, localAddress });
  const greeting = async (client) => String((await once(client, 'data'))[0]);
  const address = `127.0.0.1:${port}`;

  endpoint.follow(address, FIRST);
  await nextTurn();
  const old = dial('127.0.0.9');
  assert.equal(await greeting(old), `127.0.0.9 to ${FIRST}`);
  endpoint.follow(address, undefined);
  await assert.rejects(greeting(dial()), { code: 'ECONNRESET' });
  endpoint.follow(address, SECOND);
  await once(old, 'close');
  assert.equal(await greeting(dial()), `127.0.0.1 to ${SECOND}`);
  endpoint.follow(undefined, SECOND);
  await assert.rejects(greeting(dial()), { code: 'ECONNREFUSED' });
});
