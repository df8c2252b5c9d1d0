import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { suite, test } from 'node:test';
import { lostXaOf, markUnsound } from '../../src/ha/disk/unsound.ts';
import { isReadable } from '../../src/ha/member/report/describe.ts';
import { recordEmptiedTables } from '../../src/ha/mysqld/clone/emptied-tables.ts';
import { mysqldLayout } from '../../src/ha/mysqld/layout.ts';
import { elect, gtids, open, revoke, uuid } from '../core/builders.ts';
import {
  aMember,
  eventually,
  type Harness,
  type HarnessOptions,
  OPEN_UNDER_A,
} from './fakes/a-member.ts';

const REVOKED_2 = [...OPEN_UNDER_A, revoke(2)];

/** B was elected for epoch 2 and serves it. */
async function anOpenPrimary(
  t: Parameters<typeof aMember>[0],
  options: HarnessOptions = {},
): Promise<Harness> {
  const harness = await aMember(t, { log: REVOKED_2, ...options });
  await harness.reaches('closed');
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  return harness;
}

suite('the elected member', () => {
  test('applies its relay log and stores inService before it is writable, then opens (I4–I6)', async (t) => {
    const { journal, raft, server, file } = await anOpenPrimary(t, {
      server: (s) => Object.assign(s, { executed: gtids('1:1-7'), retrieved: gtids('1:8-9') }),
    });
    const order = [
      'startApplier',
      'stopApplier',
      'configureSource 1',
      'allowWrites',
      // Only voters may acknowledge (I2), even if former members still connect.
      'admitReplicas u_1,u_2,u_3',
      'barrier 2',
      'open',
    ].map((v) => journal.indexOf(v));
    assert.ok(
      order.every((at) => at >= 0),
      journal.join('; '),
    );
    assert.deepEqual(
      order,
      [...order].sort((a, b) => a - b),
    );
    const inService = journal.findIndex((line) =>
      line.startsWith('write inService=2 lastPrimaryEpoch=2'),
    );
    assert.ok(inService > 0 && inService < journal.indexOf('allowWrites'));
    assert.deepEqual(
      raft.proposed.map((e) => e.kind),
      ['open'],
    );
    assert.equal(file.record.inService, 2);
    assert.ok(!server.offline && !server.readOnly);
  });

  test('opens although a voter is missing from its configuration', async (t) => {
    const { raft, reaches, context, journal } = await aMember(t, { log: REVOKED_2 });
    Object.assign(context.config, { peers: context.config.peers.filter((p) => p.name !== 'C') });
    await reaches('closed');
    raft.commit(elect(2, 'B', '1:1-9'));
    await reaches('primary');
    assert.ok(journal.includes('admitReplicas u_1,u_2'));
  });

  test('delays the barrier after a failed epoch until a replica connects, so clones can finish', async (t) => {
    const { raft, reaches, server, reports } = await aMember(t, {
      log: [...REVOKED_2, elect(2, 'C', '1:1-9'), revoke(3)],
    });
    await reaches('closed');
    server.replicas = 0;
    reports.set('C', { state: 'cloning' });
    raft.commit(elect(3, 'B', '1:1-9'));
    await eventually('writable', () => server.calls('allowWrites') > 0);
    const before = server.calls('observe');
    // Longer than the barrier deadline, which is twice 100 ms here.
    await eventually('waits', () => server.calls('observe') > before + 5);
    assert.equal(server.calls('barrier'), 0);
    server.replicas = 1;
    await reaches('primary');
  });

  test('admits a replaced disk while it waits for a replica (X14)', async (t) => {
    const { raft, reaches, server, reports, journal } = await aMember(t, {
      log: [...REVOKED_2, elect(2, 'C', '1:1-9'), revoke(3)],
    });
    await reaches('closed');
    server.replicas = 0;
    reports.set('C', { state: 'cloning' });
    raft.commit(elect(3, 'B', '1:1-9'));
    await eventually('voters are let in', () => server.calls('admitReplicas') > 0);
    raft.members = [1, 2, 3].map((id) => ({ id, voter: true, ...(id === 3 && { since: 57 }) }));
    await eventually('the new disk too', () => journal.includes('admitReplicas u_1,u_2,u_3@c/57'));
  });

  test('waits until another voter has the base before it declines because of lost rows', async (t) => {
    const { server, raft, context, ask, reports } = await aMember(t, {
      name: 'A',
      log: REVOKED_2,
      record: { inService: 1, lastPrimaryEpoch: 1 },
    });
    Object.assign(context.config.times, { drainDeadlineMs: 9_000 });
    await ask(2);
    server.unsound = 'XA transactions are missing';
    let polls = 0;
    const holds = (set: string) => ({
      get mysql() {
        polls += 1;
        return { gtidExecuted: String(gtids(set)), gtidRetrieved: '' } as never;
      },
    });
    reports.set('B', holds('1:1-8'));
    raft.commit(elect(2, 'A', '1:1-9'));
    await eventually('asks again and again', () => polls > 3);
    assert.equal(context.primaryState.refused, null);
    reports.set('B', holds('1:1-9'));
    await eventually('refuses', () => context.primaryState.refused?.epoch === 2);
  });

  test('declines once if crash recovery lost rows, and serves if it is elected again', async (t) => {
    const wasPrimary = { inService: 1, lastPrimaryEpoch: 1 };
    const { server, reaches, raft, context, file, ask } = await aMember(t, {
      name: 'A',
      log: REVOKED_2,
      record: wasPrimary,
    });
    await ask(2);
    server.unsound = 'XA transactions are missing';
    raft.commit(elect(2, 'A', '1:1-9'));
    await eventually('refuses', () => context.primaryState.refused?.epoch === 2);
    assert.match(context.primaryState.refused?.why ?? '', /XA transactions are missing/u);
    assert.equal(server.calls('allowWrites'), 0);
    raft.commit(revoke(3));
    assert.ok((await ask(3)).priority < 0);
    raft.commit(elect(3, 'A', '1:1-9'));
    await reaches('primary');
    assert.equal(file.record.unsound, 'XA transactions are missing');
  });

  test('never serves without XA transactions that it can name, even if it cannot save them', async (t) => {
    const record = markUnsound('recovery', 'lost', { gtids: String(gtids('1:9')) });
    const { server, raft, context, file, ask } = await aMember(t, {
      name: 'A',
      log: REVOKED_2,
      record,
    });
    server.saveBinlogs = () => Promise.reject(new Error('ENOSPC'));
    assert.equal((await ask(2)).candidate, true);
    raft.commit(elect(2, 'A', '1:1-9'));
    await eventually('refuses', () => context.primaryState.refused?.epoch === 2);
    assert.equal(lostXaOf(file.record).folder, mysqldLayout(context.config.directory).data);
    raft.commit(revoke(3));
    assert.match((await ask(3)).reason, /may lack the rows of the XA transactions .*:9$/u);
    assert.equal(server.calls('allowWrites'), 0);
  });

  test('is no longer scheduled for a rebuild once it has applied its whole relay log', async (t) => {
    const record = { unsound: 'its applier has stopped with error 1032' };
    const { raft, reaches, file } = await aMember(t, { log: REVOKED_2, record });
    await reaches('closed');
    raft.commit(elect(2, 'B', '1:1-9'));
    await reaches('primary');
    assert.equal(file.record.unsound, null, 'other replicas would refuse to clone it');
  });

  test('is elected last if a clone has emptied some of its tables', async (t) => {
    const { reaches, ask, context, server } = await aMember(t, { log: REVOKED_2 });
    await reaches('closed');
    assert.equal((await ask(2)).priority, 0);
    const { data } = mysqldLayout(context.config.directory);
    await mkdir(data, { recursive: true });
    await recordEmptiedTables({ rows: async () => [{ name: 'app.kept' }] }, data);
    await server.kill();
    await eventually('is a last resort', async () => (await ask(2)).priority < 0);
  });

  for (const [what, prepare, why] of [
    ['lacks a part of base', { executed: gtids('1:1-5') }, /applied nothing|lacks/],
    ['has another server_uuid than it was elected with', { uuid: uuid(7) }, /server_uuid/],
    [
      'holds more in its relay log than base',
      { retrieved: gtids('1:10') },
      /which the election did not include/,
    ],
    [
      'has an applier that stopped',
      { executed: gtids('1:1-5'), retrieved: gtids('1:6-9'), applierError: 'duplicate key' },
      /duplicate key/,
    ],
    ['finds semi-sync inactive after its barrier', { sourceActive: false }, /semi-sync is off/],
  ] as const) {
    test(`declines with a reason and accepts no clients if it ${what}`, async (t) => {
      const { raft, reaches, health, server } = await aMember(t, {
        log: REVOKED_2,
        server: (s) => Object.assign(s, prepare),
      });
      await reaches('closed');
      raft.commit(elect(2, 'B', '1:1-9'));
      await reaches('failed');
      assert.equal(health().candidate, false);
      assert.match(health().why, why);
      assert.ok(server.offline);
      assert.deepEqual(raft.proposed, []);
    });
  }

  test('declines if its barrier is not acknowledged in time', async (t) => {
    const { raft, reaches, health, server } = await aMember(t, {
      log: REVOKED_2,
      server: (s) => s.make('barrier', 'fails'),
    });
    await reaches('closed');
    raft.commit(elect(2, 'B', '1:1-9'));
    await reaches('failed');
    assert.match(health().why, /barrier fails/);
    assert.ok(server.offline);
  });

  test('is killed if a new epoch begins while it waits for its barrier', async (t) => {
    const { raft, server, ask, reaches } = await aMember(t, {
      log: REVOKED_2,
      server: (s) => s.make('barrier', 'hangs'),
    });
    await reaches('closed');
    raft.commit(elect(2, 'B', '1:1-9'));
    await eventually('waits for its barrier', () => server.calls('barrier') > 0);
    raft.commit(revoke(3));
    assert.equal((await ask(3)).source, 'files');
    assert.equal(server.state, 'down');
  });

  test('is not killed if a new epoch begins while it applies its relay log', async (t) => {
    const { raft, server, ask, reaches } = await aMember(t, {
      log: REVOKED_2,
      server: (s) => {
        s.executed = gtids('1:1-5');
        s.make('waitExecuted', 'hangs');
      },
    });
    await reaches('closed');
    raft.commit(elect(2, 'B', '1:1-9'));
    await eventually('drains', () => server.calls('waitExecuted') > 0);
    raft.commit(revoke(3));
    assert.equal((await ask(3)).source, 'live');
    assert.equal(server.calls('kill'), 0);
    assert.equal(server.calls('allowWrites'), 0);
  });

  test('reports MysqldDoesNotStart if that is why it declines', async (t) => {
    const { reaches, context } = await aMember(t, {
      log: [...REVOKED_2, elect(2, 'B', '1:1-9')],
      record: { promise: 2, inService: 1, lastPrimaryEpoch: 1 },
      server: (s) =>
        s.make('start', () => {
          throw Object.assign(new Error('unknown variable'), { code: 'MYSQLD_START' });
        }),
    });
    await reaches('failed');
    assert.equal(context.findings.get('MysqldStarts')?.reason, 'MysqldDoesNotStart');
  });

  test('never opens an epoch if mysqld or the agent restarted during the promotion (I9)', async (t) => {
    const { raft, reaches, server, health } = await aMember(t, {
      log: [...REVOKED_2, elect(2, 'B', '1:1-9')],
      record: { promise: 2, inService: 2, lastPrimaryEpoch: 2 },
    });
    await reaches('failed');
    assert.equal(server.calls('start'), 0);
    assert.equal(health().candidate, false);
    assert.deepEqual(raft.proposed, []);
  });

  test('that was amnesiac is whole when it has executed base of a later epoch', async (t) => {
    const { file } = await anOpenPrimary(t, { record: { amnesiaSinceEpoch: 1 } });
    assert.equal(file.record.amnesiaSinceEpoch, null);
    const later = await anOpenPrimary(t, { record: { amnesiaSinceEpoch: 2 } });
    assert.equal(later.file.record.amnesiaSinceEpoch, 2, 'not by base of the epoch of the loss');
  });
});

suite('an elected member whose disk is slow', () => {
  test('opens its epoch even if the binlog cannot be rotated', async (t) => {
    const { server } = await anOpenPrimary(t, {
      server: (s) => s.make('rotateBinlog', 'fails'),
    });
    assert.deepEqual([server.calls('rotateBinlog'), server.calls('kill')], [1, 0]);
  });
});

suite('an open primary', () => {
  test('an exit of its mysqld ends its epoch: it is reported at once and mysqld stays down (I9)', async (t) => {
    const { reaches, server, health } = await anOpenPrimary(t);
    server.exit('SIGSEGV');
    assert.deepEqual([health().serving, health().mysqld], [null, 'exited']);
    await reaches('down');
    assert.equal(server.calls('start'), 1);
  });

  test('stops serving after a restart of mysqld, even if the exit went unnoticed (X10)', async (t) => {
    const { reaches, server, health, member } = await anOpenPrimary(t);
    server.generation += 1;
    assert.equal(health().serving, null);
    member.wake();
    await reaches('down');
    assert.equal(server.calls('open'), 1);
  });

  test('a primary that hangs does not report that it serves', async (t) => {
    const { context, health } = await anOpenPrimary(t);
    context.observed.hung = true;
    assert.deepEqual([health().serving, health().mysqld], [null, 'hung']);
  });
});

suite('an agent that stops', () => {
  test('shuts down a primary without in-doubt commits, and records the clean stop', async (t) => {
    const { member, server, file } = await anOpenPrimary(t);
    await member.stop();
    assert.deepEqual([server.calls('stop'), server.calls('kill')], [1, 0]);
    assert.equal(file.record.stoppedAndSynced, true);
    assert.equal(file.record.inService, 2, 'it stays down until the next elect (I9)');
  });

  test('starts a failover, if requested, before mysqld has finished shutting down', async (t) => {
    for (const startFailover of [true, false]) {
      const { member, server, health } = await anOpenPrimary(t);
      const { stop } = server;
      const reported: string[] = [];
      server.stop = async () => {
        reported.push(health().mysqld);
        return await stop.call(server);
      };
      await member.stop(startFailover);
      assert.deepEqual(reported, [startFailover ? 'exited' : 'up']);
    }
  });

  for (const [what, spoil] of [
    ['a commit waits for its acknowledgement', { waiting: 1 }],
    ['clients cannot be disconnected', { fails: 'shut' }],
    ['it is not known whether a commit waits', { fails: 'isQuiet' }],
  ] as const) {
    test(`kills a primary instead of shutting it down when ${what} (fact 1)`, async (t) => {
      const { member, server, file } = await anOpenPrimary(t);
      if ('waiting' in spoil) server.waiting = spoil.waiting;
      else server.make(spoil.fails, 'fails');
      await member.stop();
      assert.deepEqual([server.calls('stop'), server.calls('kill')], [0, 1]);
      assert.equal(file.record.stoppedAndSynced, false);
    });
  }

  test('records no clean stop if mysqld had already crashed (I8)', async (t) => {
    const { member, server, file } = await anOpenPrimary(t);
    server.exit('SIGKILL');
    await member.stop();
    assert.equal(file.record.stoppedAndSynced, false);
  });

  test('records no clean stop if the shutdown of a replica ended with a kill (I8)', async (t) => {
    const { member, server, file, reaches } = await aMember(t);
    await reaches('following');
    server.stopsCleanly = false;
    await member.stop();
    assert.equal(file.record.stoppedAndSynced, false);
  });

  test('stops offering reads before mysqld shuts down', async (t) => {
    const { member, server, context, reaches } = await aMember(t);
    await reaches('following');
    context.observed.observation = await server.sql.observe();
    assert.ok(isReadable(context));
    const { stop } = server;
    server.stop = async () => {
      assert.equal(isReadable(context), false);
      return await stop.call(server);
    };
    await member.stop();
    assert.equal(server.calls('stop'), 1);
  });

  test('does not restart mysqld in a new epoch', async (t) => {
    const { member, server, reaches, raft, file, ask } = await aMember(t);
    await reaches('following');
    const { generation } = server;
    await member.stop();
    raft.commit(revoke(2), elect(2, 'C', '1:1-9'), open(2, '3:1'));
    // Each request waits for the member's turn, so the loop runs in between.
    for (const epoch of [2, 2, 2]) await assert.rejects(ask(epoch), { name: 'SupersededError' });
    assert.deepEqual([server.state, server.generation], ['down', generation]);
    assert.equal(file.record.stoppedAndSynced, true);
  });
});
