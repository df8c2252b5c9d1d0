/** A mysqld that is stopped from outside, or cannot start, says nothing about a backup or the archive. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { listBackups } from '../../../lib/backup/src/backups/catalog.ts';
import { readRecords } from '../../../lib/backup/src/backups/records.ts';
import { failureOf } from '../../../lib/backup/src/job/failure.ts';
import { proveRecovery } from '../../../lib/backup/src/job/prove.ts';
import { verifyBackup } from '../../../lib/backup/src/job/verify.ts';
import { openBackedUpServer } from '../../support/backup/backed-up-server.ts';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

describe('an interrupted check', { skip: 'reason' in found ? found.reason : false }, () => {
  let [source, first, second] = Array.of();

  before(async () => {
    source = await openBackedUpServer(found.installation);
    await source.write('CREATE TABLE shop.t (id INT PRIMARY KEY)');
    first = await source.backUp('first');
    await source.write(
      'SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0',
      'CREATE PROCEDURE shop.fill(n INT) WHILE n > 0 DO INSERT INTO shop.t VALUES (n); SET n = n - 1; END WHILE',
      'CALL shop.fill(5000)',
    );
    second = await source.backUp('second');
    await source.archive();
  });
  after(() => source?.sandbox.close());

  async function assertNoVerdict() {
    const { store, timeline } = source;
    const { backups } = await listBackups(store, timeline);
    assert.deepEqual(
      backups.map((it) => it.failure),
      [null, null],
    );
    const { checks } = await readRecords(store, timeline, ['checks'], {});
    assert.deepEqual(checks?.replayFailures ?? [], []);
  }

  const verify = (job, place) => verifyBackup(job, first.id, { place, keyDir: undefined });
  const prove = (job, place) => proveRecovery(job, second.id, { place, keyDir: undefined });
  const isCheck = ({ message }) => /^Checking table/.test(message);
  const isReplay = ({ phase, bytesDone }) => phase === 'Replaying' && bytesDone > 0;

  for (const [what, task, isDue, signal] of [
    ['CHECK TABLE', verify, isCheck, 'SIGKILL'],
    ['CHECK TABLE', verify, isCheck, 'SIGTERM'],
    ['the replay of a verification', verify, isReplay, 'SIGTERM'],
    ['the replay of a proof', prove, isReplay, 'SIGTERM'],
    ['the comparison of a proof', prove, ({ message }) => /%/.test(message), 'SIGKILL'],
  ] as const)
    it(`is repeated after a ${signal} during ${what}`, async () => {
      const place = { ...source.place, directory: await source.folder() };
      let isSent = false;
      const report = (progress) => {
        if (isSent || !isDue(progress)) return;
        isSent = true;
        const file = join(place.directory, task === verify ? 'verify' : 'prove', 'mysqld.pid');
        process.kill(Number(readFileSync(file, 'utf8')), signal);
      };
      const ended = await task({ ...source.job, report }, place).catch(failureOf);
      assert.equal(ended.reason, 'Interrupted', JSON.stringify(ended));
      await assertNoVerdict();
    });

  it('does not blame the backup for an option that mysqld lacks', async () => {
    const serverArgs = [...source.place.serverArgs, '--no-such-option'];
    const place = { ...source.place, serverArgs, directory: await source.folder() };
    await assert.rejects(verify(source.job, place), /an option that this mysqld does not support/);
    await assertNoVerdict();
  });
});
