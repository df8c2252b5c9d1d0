import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { DISCONNECTION_CAUSES } from '@radondb/api/proxy';
import { REPAIR_REASONS, RepairRequests } from '../../src/ha/member/repair/requests.ts';
import { KILL_REASONS } from '../../src/ha/member/supervisor/kill-reasons.ts';
import { elect, found, gtids, revoke } from '../core/builders.ts';
import { aMember, SILENT } from './fakes/a-member.ts';

const counted = (counts) => Object.fromEntries([...counts].filter(([, count]) => count > 0));

test('a failover counts one kill of the former primary', async (t) => {
  const log = [found('A', 'B', 'C'), revoke(1), elect(1, 'A', '1:1-9')];
  const { context, raft, reaches, ask } = await aMember(t, { name: 'A', log });
  await reaches('primary');
  raft.commit(revoke(2));
  await ask(2);
  assert.deepEqual(counted(context.supervisor.kills), { FormerPrimary: 1 });
});

test('only the first reason to kill a process is logged and counted', async (t) => {
  const { context, server, reaches } = await aMember(t);
  await reaches('following');
  const warn = t.mock.method(SILENT, 'warn');
  const kill = t.mock.method(server, 'kill', async () => {});
  await context.supervisor.kill('DiskFull');
  await context.supervisor.kill('LeaseLost');
  assert.equal(kill.mock.callCount(), 2);
  assert.deepEqual(counted(context.supervisor.kills), { DiskFull: 1 });
  assert.deepEqual(
    warn.mock.calls.map((call) => call.arguments[0]),
    [{ reason: 'DiskFull' }],
  );
});

for (const [reason, server] of Object.entries({
  NoData: (it) => (it.hasDataNow = false),
  ErrantTransactions: (it) => (it.executed = gtids('1:1-9 3:1')),
})) {
  test(`a clone for ${reason} is counted, and a stopped mysqld is not counted as killed`, async (t) => {
    const { context, reaches } = await aMember(t, {
      server: (it) => {
        server(it);
        it.make('clone', 'hangs');
      },
    });
    await reaches('cloning');
    assert.deepEqual(counted(context.repair.counts), { [reason]: 1 });
    assert.deepEqual(counted(context.supervisor.kills), {});
  });
}

test('a repeated request counts once, and again in the next epoch', () => {
  const repair = new RepairRequests(SILENT);
  repair.request('BinlogsPurged', 'purged');
  repair.request('BinlogsPurged', 'purged');
  assert.deepEqual([repair.takeArchiveAttempt(), repair.takeArchiveAttempt()], [true, false]);
  repair.reset();
  repair.request('BinlogsPurged', 'purged');
  assert.deepEqual(counted(repair.counts), { BinlogsPurged: 2 });
});

test('the table of automatic actions lists exactly the reasons of the code', () => {
  const page = new URL('../../../docs/design/automatic-actions.md', import.meta.url);
  const listed = (action) =>
    [...readFileSync(page, 'utf8').matchAll(new RegExp(`^\\| ${action}: [^|]+`, 'gm'))]
      .flatMap(([cell]) => [...cell.matchAll(/`(\w+)`/g)].map(([, reason]) => reason))
      .toSorted();
  assert.deepEqual(listed('Kill'), Object.keys(KILL_REASONS).toSorted());
  assert.deepEqual(listed('Clone'), REPAIR_REASONS.toSorted());
  assert.deepEqual(listed('Close'), Object.keys(DISCONNECTION_CAUSES).toSorted());
});
