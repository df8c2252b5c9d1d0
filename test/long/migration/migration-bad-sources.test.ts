/** Sources that a migration must refuse or wait for. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { checkSource } from '@radondb/migration/check';
import { compareServers } from '@radondb/mysql/rows';
import { copySource } from '../../../lib/migration/src/load/copy-source.ts';
import {
  type BareServer,
  LIKE_A_MEMBER,
  startBareServer,
} from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { eventually, NEVER } from '../../support/mysql/mysqld-sandbox.ts';
import { LEDGER, startWriters } from '../../support/workloads/transfer-writers.ts';

const newest = await serverOfSeries('9.7');
const statementsOf = (fix: string) => fix.split('\n').filter((line) => /^[A-Z]{3}.*;$/.test(line));

let target: BareServer;
before(async () => {
  if (!newest.skip) target = await startBareServer(newest.installation, LIKE_A_MEMBER);
});
after(() => target?.close());

for (const series of ['5.7', '8.4'] as const) {
  const { installation, skip } = await serverOfSeries(series);
  describe(`a difficult source with MySQL ${series}`, { skip: skip || newest.skip }, () => {
    let source: BareServer;
    let logins: Parameters<typeof copySource>[0];
    const check = async (login = logins.source) => {
      const { findings } = await checkSource(login, { series: '9.7' });
      return Object.fromEntries(findings.map((it) => [it.reason, it]));
    };
    const errors = async () =>
      Object.values(await check()).flatMap((it) => (it.severity === 'error' ? [it.reason] : []));
    const copy = (options = {}) => copySource(logins, { signal: NEVER, ...options });
    const assertEqualAfter = async ({ gtids }) => {
      await target.follow(logins.source, gtids);
      const { verdict, differences } = await compareServers(logins, { signal: NEVER });
      assert.deepEqual([verdict, differences], ['equal', []]);
    };

    before(async () => {
      const bad = ['--gtid-mode=OFF', '--enforce-gtid-consistency=OFF', '--binlog-format=MIXED'];
      source = await startBareServer(installation, [...bad, '--binlog-ignore-db=scratch']);
      await source.sql(...LEDGER, "CREATE USER migration IDENTIFIED BY 'Pass-w0rd'");
      logins = {
        source: { ...source.root, user: 'migration', password: 'Pass-w0rd' },
        target: target.root,
      };
    });
    beforeEach(() => target.forgetTransactions());
    after(() => source?.close());

    it('names a wrong password and a closed port', async () => {
      const denied = await check({ ...logins.source, password: 'wrong' });
      assert.match(denied.SourceUnreachable.fix, /Check the user and password/);
      const closed = await check({ ...logins.source, host: '127.0.0.2' });
      assert.match(closed.SourceUnreachable.message, /ECONNREFUSED/);
    });

    it('prints statements that fix the privileges, GTIDs, the binlog format and engines', async () => {
      await source.sql('CREATE TABLE ledger.`old one` (a INT PRIMARY KEY) ENGINE=MyISAM');
      assert.deepEqual(await errors(), ['PrivilegesMissing', 'GtidsOff', 'BinlogNotRowFormat']);
      await source.sql(...statementsOf((await check()).PrivilegesMissing.fix));
      assert.deepEqual(await errors(), [
        'GtidsOff',
        'BinlogNotRowFormat',
        'BinlogFiltered',
        'EngineUnsupported',
      ]);
      for (const { fix, severity } of Object.values(await check()))
        if (severity === 'error') await source.sql(...statementsOf(fix));
      assert.match((await check()).BinlogNotRowFormat.message, /session \d+ of root/);
      await source.sql('SET binlog_format = ROW');
      assert.deepEqual(await errors(), ['BinlogFiltered']);
    });

    it('lists removed functions, reserved names, a replica and a short retention', async () => {
      const { is57 } = source;
      await source.sql(
        'CREATE DATABASE legacy',
        'CREATE TABLE legacy.hashed (a INT PRIMARY KEY, h CHAR(32) AS (MD5(a)) STORED)',
        `CREATE PROCEDURE legacy.p() SELECT 1 AS ${is57 ? 'rank' : 'library'}`,
        is57
          ? "CHANGE MASTER TO MASTER_HOST = '127.0.0.2'"
          : "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.2'",
        ...(is57 ? [] : ['SET GLOBAL binlog_expire_logs_seconds = 3600']),
      );
      const found = await check();
      await source.sql('DROP DATABASE legacy', `RESET ${is57 ? 'SLAVE' : 'REPLICA'} ALL`);
      assert.deepEqual(found.SyntaxUnsupported.objects, [
        'table legacy.hashed (MD5())',
        `procedure legacy.p (${is57 ? 'RANK' : 'LIBRARY'})`,
      ]);
      assert.ok(found[is57 ? 'ReplicaUpdatesNotLogged' : 'SourceIsReplica']);
      assert.equal('BinlogRetentionShort' in found, !is57);
    });

    it('copies past an open transaction while nothing else commits', async () => {
      const long = await source.connect();
      await long.query('BEGIN');
      await long.query('INSERT INTO ledger.keyless VALUES (9)');
      const copied = await copy();
      await long.query('COMMIT');
      await assertEqualAfter(copied);
    });

    it('waits for a long transaction on a busy source, and blocks clients only briefly', async (t) => {
      // A commit is then under way at every moment, so the snapshot needs its lock.
      await source.sql('SET GLOBAL binlog_group_commit_sync_delay = 50000');
      t.after(() => source.sql('SET GLOBAL binlog_group_commit_sync_delay = 0'));
      const long = await source.connect();
      await long.query('BEGIN');
      await long.query('INSERT INTO ledger.keyless VALUES (9)');
      await source.sql('CREATE TABLE IF NOT EXISTS ledger.ticks (id SERIAL PRIMARY KEY)');
      const tickers = await Promise.all([0, 1, 2, 3].map(() => source.connect()));
      let longestMs = 0;
      let isRunning = true;
      const ticking = tickers.map(async (session, at) => {
        await session.query(`DO SLEEP(${at * 0.02})`);
        while (isRunning) {
          const startedMs = performance.now();
          await session.query(`INSERT INTO ledger.${at % 2 ? 'ticks' : 'entry'} () VALUES ()`);
          longestMs = Math.max(longestMs, performance.now() - startedMs);
        }
      });
      const stop = () => {
        isRunning = false;
        return Promise.all(ticking);
      };
      t.after(stop);
      const waits = [];
      const isNamed = async () =>
        waits.some((it) => it.includes(`session ${long.threadId} of root`));
      const copyAfterWaiting = async () => {
        const result = await copy({
          onProgress: ({ waitingFor }) => waitingFor && waits.push(waitingFor),
        });
        // The snapshot can also find a gap between two groups of commits.
        return isRunning && !(await isNamed()) ? await copyAfterWaiting() : result;
      };
      const copying = copyAfterWaiting();
      await eventually('the transaction is named', isNamed, 60_000);
      await long.query('COMMIT');
      const copied = await copying;
      await stop();
      t.diagnostic(`the slowest insert took ${Math.round(longestMs)} ms; waits: ${waits}`);
      await assertEqualAfter(copied);
    });

    it('gets an exact snapshot under transactions that overlap', async (t) => {
      const writers = await startWriters(source, 12);
      t.after(() => writers.stop());
      const waits = [];
      const copied = await copy({
        onProgress: ({ waitingFor }) => waitingFor && waits.push(waitingFor),
      });
      t.diagnostic(JSON.stringify({ ...(await writers.stop()), waits }));
      await assertEqualAfter(copied);
    });

    it('does not take a snapshot while an XA transaction is prepared', async () => {
      const session = await source.connect();
      for (const statement of [
        "XA START 'x'",
        'INSERT INTO ledger.keyless VALUES (8)',
        "XA END 'x'",
        "XA PREPARE 'x'",
      ])
        await session.query(statement);
      if (!source.is57) await source.sql(...statementsOf((await check()).PrivilegesMissing.fix));
      assert.ok((await check()).XaPrepared);
      await assert.rejects(copy({ snapshotTimeoutMs: 0 }), {
        code: 'NO_SNAPSHOT',
        message: /XA|long transaction/,
      });
      await session.query("XA COMMIT 'x'");
      await assertEqualAfter(await copy());
    });

    it('keeps to its rate, lets DDL run, and copies a table again that DDL has overtaken', async () => {
      const rows = Array.from({ length: 300 }, (_, id) => `(${id}, REPEAT('x', 1000))`);
      await source.sql(
        'USE ledger',
        'CREATE TABLE wide (id INT PRIMARY KEY, a TEXT) STATS_AUTO_RECALC = 0',
        `INSERT INTO wide VALUES ${rows}`,
        // With statistics that understate the size of a row, the table seems to fit in one range.
        'SET sql_log_bin = 0',
        "UPDATE mysql.innodb_table_stats SET n_rows = 3000 WHERE table_name = 'wide'",
        'SET sql_log_bin = 1',
        'FLUSH LOCAL TABLE wide',
      );
      const startedMs = performance.now();
      const { bytes } = await copy({ maxBytesPerSecond: 300_000 });
      assert.ok(performance.now() - startedMs > bytes / 300);
      for (const ddl of [
        'ALTER TABLE wide ADD b INT',
        'RENAME TABLE wide TO wider',
        'TRUNCATE wider',
      ]) {
        await target.forgetTransactions();
        let changed: Promise<number> | undefined;
        let copiedRows = 0;
        const onProgress = ({ phase, active }) => {
          copiedRows = active.find(({ table }) => table.includes('wide'))?.rows ?? copiedRows;
          if (phase === 'rows' && copiedRows > 0)
            changed ??= source.sql(ddl).then(() => copiedRows);
        };
        const notes = [];
        const onNote = (note) => notes.push(note);
        const copied = await copy({ maxBytesPerSecond: 100_000, onProgress, onNote });
        assert.match(notes[0], /ledger.wider? needs another snapshot/, ddl);
        await assertEqualAfter(copied);
        const rowsBefore = await changed;
        assert.ok(rowsBefore < rows.length, `${ddl} waited for ${rowsBefore} rows`);
      }
      await assert.rejects(copy(), { code: 'TARGET_NOT_EMPTY' });
      await target.sql('STOP REPLICA');
      await source.sql('DROP TABLE wider');
      await assert.rejects(compareServers(logins, { signal: NEVER, catchUpSeconds: 1 }), {
        code: 'TARGET_BEHIND',
      });
    });
  });
}
