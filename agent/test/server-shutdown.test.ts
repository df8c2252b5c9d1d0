/** Tasks without a role keep running while mysqld shuts down, and must not report that as a failure. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MysqlStatementError } from '@radondb/mysql/client';
import { expiredAccounts } from '../src/features/accounts/expired-accounts.ts';
import { auditAccounts } from '../src/features/logs/audit-accounts.ts';

const withoutRole = () => expiredAccounts().find(({ runsOn }) => runsOn === 'always');

/** Resolves to the error of the task, or to 'continued' at its second statement. */
async function outcomeOf(task, errno: number) {
  const stop = new AbortController();
  const { promise: continued, resolve } = Promise.withResolvers();
  let statements = 0;
  const use = () => {
    if (++statements === 2) resolve('continued');
    return Promise.reject(new MysqlStatementError('failed', errno));
  };
  const context = {
    config: { directory: `/unused/${errno}`, clusterName: 'demo', member: 'demo-0' },
    clock: { monotonicMs: () => 0, unixMs: () => 0 },
    counter: () => ({ inc() {} }),
    sql: { use },
    view: {
      role: () => null,
      mysqldPid: () => 1,
      observation: () => null,
      cluster: () => ({ epoch: 0, lineage: [] }),
      health: () => ({ health: { mysqld: 'up' }, ageMs: 0 }),
      lagMs: () => null,
    },
  };
  using _keepAlive = setInterval(() => {}, 1_000);
  const ended = task.run(stop.signal, context).catch((error) => error);
  return await Promise.race([continued, ended]).finally(() => stop.abort());
}

describe('a task that needs no role', { concurrency: true }, () => {
  for (const task of [auditAccounts, withoutRole()]) {
    it(`${task.name} continues when the server is shutting down`, async () => {
      assert.equal(await outcomeOf(task, 1053), 'continued');
    });

    it(`${task.name} fails when a statement is denied`, async () => {
      assert.equal((await outcomeOf(task, 1142)).errno, 1142);
    });
  }
});
