import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MysqlStatementError } from '@radondb/mysql/client';
import { isAmnesiac } from '../../src/ha/disk/member-file.ts';
import { threeMembers } from './fakes/three-members.ts';

test('a replica that cannot open its relay log admits the loss, resets it and replicates again', async (t) => {
  const { C, pass } = await threeMembers(t);
  C.server.make('follow', () => {
    throw new MysqlStatementError('Replica failed to initialize applier metadata structure', 1872);
  });
  const wasAmnesiac = [];
  C.server.make('resetReplica', () => {
    wasAmnesiac.push(isAmnesiac(C.context.file.record));
    C.server.make('follow', 'works');
  });
  C.server.exit('SIGKILL');
  await pass(20_000);
  assert.deepEqual(wasAmnesiac, [true]);
  assert.equal(C.member.state, 'following');
});

test('it keeps the relay log while the new primary may still need its transactions (I5)', async (t) => {
  const { A, B, C, away, pass } = await threeMembers(t);
  for (const { server } of [B, C]) {
    server.make('allowWrites', 'hangs');
    server.make('follow', () => {
      throw new MysqlStatementError(
        'Replica failed to initialize applier metadata structure',
        1872,
      );
    });
  }
  away.add(A);
  await pass(10_000);
  const replica = B.server.calls('allowWrites') > 0 ? C : B;
  assert.ok(isAmnesiac(replica.context.file.record));
  assert.equal(replica.server.calls('resetReplica'), 0);
});
