/** What a real source has logged since a cutover: heartbeats, this cluster's transactions, or writes. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { formatGtidSet, parseGtidSet, subtractGtids, unionGtids } from '@radondb/api';
import { SourceBinlog } from '../../../agent/src/features/migration/source/source-binlog.ts';
import { SourceReader } from '../../../agent/src/features/migration/source/source-reader.ts';
import { SourceWrites } from '../../../agent/src/features/migration/source/source-writes.ts';
import { MIGRATOR, SourceServer } from '../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';

const OURS = '00000000-0000-4000-8000-000000000001';
const BEAT = 'REPLACE INTO mysql.heartbeat VALUES (1, RAND() * 1e9);';

for (const series of ['5.7', '8.4']) {
  const { installation, skip } = await serverOfSeries(series);
  await it(`${series}: only writes of others count`, { skip }, async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'radondb-test-'));
    const source = new SourceServer(installation, folder);
    let reader: SourceReader | undefined;
    t.after(async () => {
      reader?.close();
      await source.kill();
      await rm(folder, { recursive: true, force: true });
    });
    await source.create('--sync-binlog=0', '--innodb-flush-log-at-trx-commit=0');
    const { host, port } = source;
    reader = new SourceReader({ host, port, ...MIGRATOR, tls: { mode: 'Disabled' } });
    const slowly = (isProgress: boolean) =>
      reader.use(async (connection, onProgress) => {
        for (let round = 0; round < 3; round += 1) {
          await connection.value('SELECT SLEEP(4)');
          if (isProgress) onProgress();
        }
      }, t.signal);
    await slowly(true);
    await assert.rejects(slowly(false), /no response within 10 s/);
    // More events than the search for the cutover's place skips at once.
    await source.sql(`CREATE TABLE mysql.heartbeat (id INT PRIMARY KEY, v BIGINT);
      ${'UPDATE shop.digits SET d = -d WHERE d IN (1, -1);'.repeat(11_000)}`);
    const { executed: migrated } = await reader.facts(t.signal);
    const own = { migrated, executed: unionGtids(migrated, parseGtidSet(`${OURS}:1`)), uuid: '' };
    const found = async (writes = new SourceWrites()) => {
      await writes.look(await reader.facts(t.signal), own, new SourceBinlog(reader, t.signal));
      return formatGtidSet(writes.found);
    };

    const primary = new SourceWrites();
    assert.equal(await found(primary), '');
    const compress = series === '5.7' ? '' : 'SET binlog_transaction_compression = ON;';
    await source.sql(`${BEAT.repeat(450)} FLUSH BINARY LOGS; ${BEAT} FLUSH PRIVILEGES;
      ${compress} ${BEAT.repeat(450)}
      SET binlog_format = STATEMENT; REPLACE INTO mysql.heartbeat VALUES (1, 2)`);
    assert.equal(await found(primary), '');
    await source.sql(`SET gtid_next = '${OURS}:1'; INSERT INTO shop.steady VALUES (1);
      SET gtid_next = AUTOMATIC; FLUSH BINARY LOGS; ${BEAT}`);
    assert.equal(await found(primary), '');
    assert.equal(await found(), '', 'a new primary');
    const [{ Log_name: newest }] = (await source.sql('SHOW BINARY LOGS')).toReversed();
    await source.sql(`PURGE BINARY LOGS TO '${newest}'`);
    assert.equal(await found(), '', 'a new primary, after heartbeats were purged');

    const before = await reader.facts(t.signal);
    await source.sql('INSERT INTO shop.steady VALUES (2)');
    const { executed } = await reader.facts(t.signal);
    const write = formatGtidSet(subtractGtids(executed, before.executed));
    await source.sql(BEAT);
    assert.deepEqual([await found(primary), await found()], [write, write]);
  });
}
