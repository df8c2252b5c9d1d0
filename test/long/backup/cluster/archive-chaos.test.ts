/**
 * After a chaos run, the cluster and its volumes are destroyed. Restores to five earlier times and,
 * in a new cluster, to the end must match what the clients recorded.
 *
 * ARCHIVE_CHAOS_FOLDER keeps the run in that folder, or restores the run that is already there.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { cp, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { deserialize } from 'node:v8';
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';
import { readPlan, withRestoredData } from '@radondb/backup/restore';
import { openDataFolder } from '@radondb/local-runtime';
import { parseDocument } from 'yaml';
import { VolumeStore } from '../../../../lib/backup/src/store/volume-store.ts';
import { clusterIn, REPOSITORY, recordArchivedRun } from '../../../chaos/archived-run.ts';
import { readFinalState } from '../../../chaos/final-state.ts';
import { writeManifest } from '../../../chaos/manifest.ts';
import { MysqlDatabase } from '../../../chaos/mysql-database.ts';
import { INITIAL_BALANCE } from '../../../chaos/runner.ts';
import { judge, violations } from '../../../checker/verdict.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld, NEVER } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const KEPT = process.env['ARCHIVE_CHAOS_FOLDER'];
/** The clients' clock is converted to the servers' clock with about this precision. */
const CLOCK_NS = 20e6;

/** The writes as they must appear in data that was restored to `atNs` and has these GTIDs. */
function historyUntil(operations, atNs, gtids) {
  return operations.flatMap((operation) => {
    const { op, outcome, gtid, invokedAtNs, completedAtNs } = operation;
    if (op.kind.startsWith('read-')) return [];
    const isLater = invokedAtNs > atNs + CLOCK_NS;
    if (outcome !== 'ok') return [isLater ? { ...operation, outcome: 'fail' } : operation];
    const isRestored = containsGtids(gtids, parseGtidSet(gtid));
    if (isLater) assert.ok(!isRestored, `${gtid} was begun after the target`);
    if (completedAtNs < atNs - CLOCK_NS) assert.ok(isRestored, `${gtid} is missing`);
    return [isRestored ? operation : { ...operation, outcome: 'fail' }];
  });
}

test('restores after a chaos run match the history', { skip: found.reason ?? false }, async (t) => {
  const scratch = await realpath(await mkdtemp(join(tmpdir(), 'radondb-archive-chaos-')));
  const manifestFile = await writeManifest(REPOSITORY, scratch, 3);
  process.env['RADONDB_LOCAL_BACKUPS'] = 'manual';
  const restored = clusterIn(scratch, 'restored', manifestFile);
  t.after(async () => {
    await restored.stop();
    await rm(scratch, { recursive: true, force: true });
  });
  const folder = KEPT ?? scratch;
  if (!existsSync(join(folder, 'history')))
    await recordArchivedRun(folder, { seed: Number(process.env['SEED'] ?? 24), faults: 30 });
  const run = deserialize(await readFile(join(folder, 'history')));
  const { timeline, operations, zeroMs } = run;
  const store = new VolumeStore(join(folder, 'store'), '');
  t.diagnostic(`${run.faults} faults, ${operations.length} operations`);

  const [firstMs, lastMs] = [0, -1].map((at) => zeroMs + operations.at(at).invokedAtNs / 1e6);
  for (const sixth of [1, 2, 3, 4, 5]) {
    await t.test(`a restore to ${sixth}/6 of the run`, async (step) => {
      const atMs = Math.round(firstMs + ((lastMs - firstMs) * sixth) / 6);
      const plan = await readPlan(store, timeline, { kind: 'time', unixUs: atMs * 1_000 });
      const directory = await mkdtemp(join(scratch, 'restore-'));
      const { mysqld: command, serverArgs } = found.installation;
      const place = { directory, serverArgs, mysqld: { command, setpriv: null } };
      const options = { place, folder: join(directory, 'mysql'), signal: NEVER, report: () => {} };
      await withRestoredData(store, plan, options, async ({ session, gtids }) => {
        const rows = (sql, values = []) => session.rows(mysql.format(sql, values));
        const view = { primary: 'restored', members: [{ name: 'restored' }] };
        const state = await readFinalState(view, async () => ({ rows, close: () => {} }));
        const history = historyUntil(operations, (atMs - zeroMs) * 1e6, gtids);
        assert.deepEqual(violations(judge(history, state, INITIAL_BALANCE)), []);
        step.diagnostic(`${history.filter((it) => it.outcome === 'ok').length} writes`);
      });
      await rm(directory, { recursive: true });
    });
  }

  await t.test('a new cluster that is restored to the end', async () => {
    const manifest = parseDocument(await readFile(manifestFile, 'utf8'));
    manifest.setIn(['spec', 'bootstrap'], { restore: { from: { cluster: { name: 'demo' } } } });
    await writeFile(manifestFile, String(manifest));
    const { root } = await openDataFolder(join(scratch, 'restored'));
    await cp(store.description, join(root, 'backups'), { recursive: true });
    await restored.start(NEVER);
    const database = new MysqlDatabase(await restored.credentials());
    const state = await database.finalState(await restored.view());
    assert.deepEqual(violations(judge(operations, state, INITIAL_BALANCE)), []);
    assert.deepEqual(state.primary.tables, run.tables);
  });
});
