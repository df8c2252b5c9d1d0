/** The volumes go back in place, where no copy is detected, and the store does not. */
import assert from 'node:assert/strict';
import { cpSync, globSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { releasedRoot } from '../../../compatibility/released.ts';
import { firstCommand, paste } from '../../../support/cluster/printed-command.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;
const FIRST = ['a2', 'a3', 'a4', 'a5', 'a6', 'a7', 'a8', 'a9'];

/** The arguments of each command that a message quotes, without those that say where to run it. */
const commandsIn = (text: string) =>
  [...text.matchAll(/"(?:kubectl )?radondb (.*?)"/gs)].map((it) =>
    it[1].replace(/ (-n|--data) \S+/, '').split(/\s+/),
  );

/** The store has `base` and `FIRST`, and the cluster has `base`, `b1` and `b2`. */
async function rolledBack(t, main?: string) {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
  demo.main = main ?? demo.main;
  const up = (...args) => demo.ok('up', '--detach', '--timeout', '400s', ...args);
  const insert = (...rows) =>
    demo.sql(rows.map((it) => `INSERT INTO t VALUES ('${it}');`).join(''));
  const messageOf = (reason) =>
    demo.eventually(
      reason,
      async () => (await demo.status()).conditions.find((it) => it.reason === reason)?.message,
    );
  const restored = async (args, printed?: string) => {
    const name = args[args.indexOf('--into') + 1];
    const { code, err } = await (printed ? paste(printed, demo.folder) : demo.run(...args));
    assert.equal(code, 0, err);
    const rows = await demo.ok('mysql', name, '--', '-Ne', 'SELECT id FROM t ORDER BY id');
    return rows.trim().split('\n');
  };

  await up('--file', join(import.meta.dirname, '../../../support/cluster/one-voter.yaml'));
  await demo.sql('CREATE TABLE t (id VARCHAR(9) PRIMARY KEY)');
  await insert('base');
  await demo.ok('backup', 'create', 'demo', '--no-verify');
  await demo.ok('down');
  const volume = dirname(dirname(globSync(join(demo.data, '**/agent/member.json'))[0]));
  const copy = join(demo.folder, 'volume');
  cpSync(volume, copy, { recursive: true, filter: (path) => !statSync(path).isSocket() });
  await up();
  await insert(...FIRST);
  await demo.ok('down');
  for (const name of readdirSync(volume)) rmSync(join(volume, name), { recursive: true });
  cpSync(copy, volume, { recursive: true });
  await up();
  await insert('b1', 'b2');
  return { demo, up, insert, messageOf, restored };
}

test('both histories stay apart, and the printed commands restore them', { skip }, async (t) => {
  const { demo, insert, messageOf, restored } = await rolledBack(t);
  const [separate] = commandsIn(await messageOf('ForeignHistory'));
  const backup = await demo.run('backup', 'create', 'demo');
  assert.deepEqual([backup.code, commandsIn(backup.err).at(-1)], [1, separate], backup.err);
  assert.equal(globSync(join(demo.data, 'backups/**/manifest.json')).length, 1);
  const refusal = await demo.run('restore', 'demo', '--into', 'copy');
  const [ofStore, again] = commandsIn(refusal.err);
  assert.deepEqual([refusal.code, again], [1, separate], refusal.err);
  const dryRun = await paste(`${firstCommand(refusal.err)} --dry-run`, demo.folder);
  assert.match(dryRun.out, /history that demo does not continue/, dryRun.err);

  await demo.ok(...separate);
  const later = await messageOf('TimelineReplaced');
  t.diagnostic(later);
  assert.deepEqual(commandsIn(later), [ofStore]);
  await demo.ok('backup', 'create', 'demo');
  await insert('b3');
  assert.deepEqual(await restored(ofStore), [...FIRST, 'base']);
  assert.deepEqual(await restored(['restore', 'demo', '--into', 'copy']), [
    'b1',
    'b2',
    'b3',
    'base',
  ]);
});

test('a store in which 0.4.0 has backed up both histories restores each', { skip }, async (t) => {
  const released = join(
    await releasedRoot('9b2771f131fb3abf34f4e77a5f829f7d8c85b330'),
    'cli/src/main.ts',
  );
  const { demo, up, restored } = await rolledBack(t, released);
  await demo.ok('backup', 'create', 'demo', '--no-verify');
  const [clusterId] = readdirSync(join(demo.data, 'backups/default/demo'));
  await demo.ok('down');
  demo.main = join(import.meta.dirname, '../../../../cli/src/main.ts');
  await up();

  const { code, err } = await demo.run(
    'restore',
    'demo',
    '--into',
    'copy',
    '--timeline',
    clusterId,
  );
  assert.equal(code, 1, err);
  t.diagnostic(err);
  const [first, second] = commandsIn(err);
  assert.deepEqual(await restored(first, firstCommand(err)), [...FIRST, 'base']);
  assert.deepEqual(await restored(second), ['b1', 'b2', 'base']);
});
