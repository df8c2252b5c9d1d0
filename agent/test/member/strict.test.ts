import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { Observer } from '../../src/ha/member/health/observer.ts';
import { found, gtids } from '../core/builders.ts';
import { aMember, eventually, type Harness } from './fakes/a-member.ts';

const synced = async (harness: Harness): Promise<void> =>
  await eventually('noted', () => harness.file.record.syncsRelayLog === true);

suite('syncsRelayLog in the member file (durability: strict)', () => {
  test('is set before replication starts, if the disk was already synced', async (t) => {
    const harness = await aMember(t, {
      record: { stoppedAndSynced: true },
      server: (server) => (server.syncsRelayLog = true),
    });
    await harness.reaches('following');
    const { journal } = harness;
    const noted = journal.indexOf('write syncsRelayLog=true');
    assert.ok(
      noted > journal.indexOf('start') && noted < journal.indexOf('follow 1 acknowledging'),
    );
  });

  test('is set at the first start after an initialization or a clone', async (t) => {
    const empty = {
      record: { hadData: false },
      bootstrap: true,
      server: (server: Harness['server']) =>
        Object.assign(server, {
          hasDataNow: false,
          executed: gtids(''),
          donor: gtids('1:1-10'),
          syncsRelayLog: true,
        }),
    };
    const initialised = await aMember(t, { ...empty, log: [found('A', 'B', 'C')] });
    await synced(initialised);
    const cloned = await aMember(t, empty);
    await synced(cloned);
    assert.deepEqual(
      [initialised.server.calls('initialise'), cloned.server.calls('clone')],
      [1, 1],
    );
  });

  test('is not set after a run without syncing, unless that run stopped cleanly', async (t) => {
    const harness = await aMember(t, { server: (server) => (server.syncsRelayLog = true) });
    await harness.reaches('following');
    assert.ok(harness.file.record.syncsRelayLog !== true);
  });

  test('is cleared if mysqld does not answer, without failing the start', async (t) => {
    const harness = await aMember(t, {
      record: { syncsRelayLog: true },
      server: (server) => {
        server.syncsRelayLog = true;
        server.make('observe', 'fails');
      },
    });
    await harness.reaches('following');
    assert.equal(harness.file.record.syncsRelayLog, false);
    assert.equal(harness.health().candidate, true);
  });

  test('survives a kill, and is cleared by a start without syncing', async (t) => {
    const harness = await aMember(t, {
      record: { syncsRelayLog: true },
      server: (server) => (server.syncsRelayLog = true),
    });
    await harness.reaches('following');
    harness.server.exit('SIGKILL');
    await eventually('runs again', () => harness.server.generation === 2);
    await harness.reaches('following');
    await synced(harness);
    harness.server.syncsRelayLog = false;
    harness.server.exit('SIGKILL');
    await eventually('forgotten', () => harness.file.record.syncsRelayLog === false);
  });

  test('is cleared when syncing is disabled at run time', async (t) => {
    const harness = await aMember(t, {
      record: { syncsRelayLog: true },
      server: (server) => (server.syncsRelayLog = true),
    });
    await harness.reaches('following');
    harness.server.syncsRelayLog = false;
    const end = new AbortController();
    const observer = new Observer(
      harness.context,
      () => undefined,
      async () => undefined,
    );
    const observing = observer.run(end.signal);
    await eventually('forgotten', () => harness.file.record.syncsRelayLog === false);
    end.abort();
    await observing;
  });
});

test('a replica moves its receiver behind a gate that has started late', async (t) => {
  const { context, server, member, reaches } = await aMember(t);
  await reaches('following');
  const follows = () => server.journal.filter((it) => it.startsWith('follow')).length;
  const before = follows();
  server.relayLog.retryGate = () => follows() === before;
  void new Observer(
    context,
    () => {},
    async () => {},
  ).run(t.signal);
  await eventually('it follows again', () => follows() > before && member.state === 'following');
});
