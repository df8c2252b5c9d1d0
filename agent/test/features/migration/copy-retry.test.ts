import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { copyFromSource } from '../../../src/features/migration/copy.ts';
import { MigrationState } from '../../../src/features/migration/state.ts';

it('waits after the first failed copy, until the settings change', async () => {
  const migration = new MigrationState();
  let attempts = 0;
  const settings = {
    get source() {
      attempts += 1;
      throw new Error('the source is down');
    },
  };
  const context = {
    migration,
    supervisor: { kill() {} },
    replicaState: { stopServing() {} },
    log: { warn() {} },
  };
  migration.configure(settings);
  const stop = new AbortController();
  const ended = assert.rejects(copyFromSource(context, stop.signal), { name: 'AbortError' });
  try {
    await sleep(20);
    assert.deepEqual([attempts, migration.problem.reason], [1, 'CopyFailed']);
    migration.configure(settings);
    await sleep(20);
    assert.equal(attempts, 2);
  } finally {
    stop.abort();
    await ended;
  }
});
