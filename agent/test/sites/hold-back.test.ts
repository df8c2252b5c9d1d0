import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { forwardCommitted } from '../../src/ha/sites/hold-back.ts';

test('what arrives during one check for commits passes together after the next', async (t) => {
  const server = createServer({ noDelay: true }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const connected = once(server, 'connection');
  const steps = [];
  const peer = new Duplex({
    read() {},
    write(batch, _encoding, done) {
      steps.push(String(batch));
      done();
    },
  });
  const session = {
    async rows() {
      const isFirst = !steps.includes('check');
      steps.push('check');
      if (isFirst) {
        const [mysqld] = await connected;
        for (const event of 'bcdef') {
          mysqld.write(event);
          await sleep(10);
        }
        mysqld.end();
        await once(mysqld, 'finish');
        await sleep(10);
      }
      return [{ owned: '' }];
    },
  };
  const forwarding = forwardCommitted(peer, {
    sessions: { use: (_use, work) => work(session) },
    mysqld: { host: '127.0.0.1', port: server.address().port },
    end: { kind: 'writer', signal: t.signal, waitsFor: () => 0 },
    isCompressed: false,
  });
  (await connected)[0].write('a');
  await forwarding;
  assert.deepEqual(steps, ['check', 'a', 'check', 'bcdef']);
});
