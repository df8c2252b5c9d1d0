/** The ways in which the product copies data. Each starts after the workload, except where it says. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { definerAccount } from '@radondb/mysql/accounts';
import { connectToPrimary } from '../../cli/src/transfer/connection.ts';
import { removeStaging } from '../../lib/transfer/src/tables/leftovers.ts';
import { takeTurn } from '../../lib/transfer/src/tables/live.ts';
import { Placement } from '../../lib/transfer/src/tables/placement.ts';
import { Transfer } from '../../lib/transfer/src/tables/transfer.ts';
import { wantedOf } from '../../lib/transfer/src/tables/wanted.ts';
import { findArchived } from '../support/backup/restore-demo.ts';
import { declaredObjects } from '../support/cluster/declared-objects.ts';
import { clusterOf } from '../support/migration/migration-demo.ts';
import { NEVER } from '../support/mysql/mysqld-sandbox.ts';
import type { Batch } from './batch.ts';
import type { Contents } from './contents.ts';

/** In the order in which they run. The last two change the source. */
export const PATHS = [
  'replica',
  'rewind',
  'standby',
  'restore',
  'proof',
  'clone',
  'import',
  'database',
  'migration',
] as const;
export type Path = (typeof PATHS)[number];

export interface Copy {
  /** Absent if the path leaves no copy that could be read. */
  readonly contents?: Contents;
  /** What the product has told the user. */
  readonly said?: string;
  /** If the path had to change the source. */
  readonly source?: Contents;
  /** The path copies neither accounts nor grants. */
  readonly lacksAccounts?: boolean;
}

const quoted = (name: string) => `\`${name.replaceAll('`', '``')}\``;

async function replicas(batch: Batch): Promise<Copy[]> {
  const copies = [];
  for (const name of await batch.demo.replicas()) {
    await batch.caughtUp(await batch.loginOf('demo', name));
    copies.push({ contents: await batch.contents('demo', name) });
  }
  return copies;
}

async function remove(batch: Batch, name: string): Promise<void> {
  await declaredObjects(batch.demo).delete(MYSQL_CLUSTERS, name);
}

async function restored(batch: Batch): Promise<string> {
  await batch.privileged('DROP DATABASE IF EXISTS end_of_workload');
  await findArchived(batch.demo, 'end_of_workload');
  const options = ['--backup', 'before', '--to-end', '--replicas', '1', '--no-backup'];
  return await batch.command('restore', 'demo', '--into', 'back', ...options);
}

export const COPIES: Record<Path, (batch: Batch, paths: Path[]) => Promise<Copy[]>> = {
  replica: replicas,
  /** The primaries were killed during the workload. */
  rewind: replicas,

  /** It was paired before the workload. */
  async standby(batch) {
    await batch.caughtUp(await batch.loginOf('west'));
    return [{ contents: await batch.contents('west') }];
  },

  async restore(batch, paths) {
    await restored(batch);
    const contents = await batch.contents('back');
    if (!paths.includes('database')) await remove(batch, 'back');
    return [{ contents }];
  },

  /** It also verifies the backup. A proof compares by itself, so the other paths are its check. */
  async proof(batch) {
    await batch.command('backup', 'create', 'demo', '--name', 'after');
    const { outcome, message } = await batch.wait('the proof', async () => {
      const { items } = JSON.parse(await batch.demo.read('backup', 'list', 'demo', '-o', 'json'));
      return items.find(({ metadata }) => metadata.name === 'after').status.proof;
    });
    assert.ok(['Proven', 'Different'].includes(outcome), `${outcome}: ${message}`);
    return [{ said: `${outcome}: ${message}` }];
  },

  async clone(batch) {
    const [name] = await batch.demo.replicas();
    await batch.command('rebuild', 'demo', name);
    await batch.caughtUp(await batch.loginOf('demo', name));
    return [{ contents: await batch.contents('demo', name) }];
  },

  async import(batch) {
    const { demo, config } = batch;
    await demo.apply(MYSQL_CLUSTERS, clusterOf('imported', { replicas: 1, mysql: { config } }));
    const path = join(demo.folder, 'dump.sql');
    const file = await open(path, 'w');
    const args = [...process.execArgv, demo.main, 'dump', 'demo', '--data', demo.data];
    const dump = spawn(process.execPath, args, { stdio: ['ignore', file.fd, 'pipe'] });
    const [dumped, [code]] = await Promise.all([text(dump.stderr), once(dump, 'exit')]);
    await file.close();
    assert.equal(code, 0, dumped);
    await demo.ready('imported');
    // It exits with 1 if it has named an object that it cannot load.
    const { out, err } = await demo.inProcess('import', 'imported', path);
    const imported = out + err;
    const contents = await batch.contents('imported');
    await remove(batch, 'imported');
    return [{ contents, said: dumped + imported, lacksAccounts: true }];
  },

  /** The command restores a whole backup for each database, so its second half runs by itself. */
  async database(batch, paths) {
    if (!paths.includes('restore')) await restored(batch);
    const source = await batch.contents('back');
    const schemas = await batch.privileged("SHOW DATABASES WHERE `Database` REGEXP '^r[0-9]+_'");
    const [scratch, live] = [await loginsOf(batch, 'back'), await loginsOf(batch, 'demo')];
    let said = '';
    for (const { Database: database } of schemas) {
      const session = await connectToPrimary(live.application);
      await session.run(`ALTER DATABASE ${database} READ ONLY = 0`);
      await session.run('SET foreign_key_checks = 0');
      await session.run(`DROP DATABASE ${database}`);
      await session.end();
      said += await restoreDatabase(database, scratch, live);
    }
    await remove(batch, 'back');
    return [{ contents: await batch.contents(), source, said, lacksAccounts: true }];
  },

  /** The objects that the check refuses are dropped first, as a user would. */
  async migration(batch) {
    const { demo, config } = batch;
    const privileges = ['SELECT', 'SHOW VIEW', 'TRIGGER', 'EVENT', 'LOCK TABLES', 'PROCESS'];
    const grants = [{ schema: '*', privileges: [...privileges, 'XA_RECOVER_ADMIN'] }];
    await declaredObjects(demo).user('migrator', 'Migrator-1', { binlogAccess: true, grants });
    await demo.secret('source', { username: 'migrator', password: 'Migrator-1' });
    const { host, port } = await demo.binlogEndpoint();
    const migrate = { host, port, credentialsSecret: 'source', tls: 'Required' };
    const spec = { replicas: 1, mysql: { config }, migration: { acceptReadOnly: true } };
    const green = clusterOf('green', { ...spec, bootstrap: { migrate } });
    const password = join(demo.folder, 'password');
    await writeFile(password, 'Migrator-1');
    const login = ['--host', host, '--port', `${port}`, '--user', 'migrator'];
    const files = ['--password-file', password, '-f', await batch.file('green.yaml', green)];
    const check = async () => {
      const { out, err } = await demo.inProcess(
        'migrate',
        'check',
        ...login,
        ...files,
        '-o',
        'json',
      );
      assert.ok(out !== '', err);
      return JSON.parse(out).findings;
    };
    const refused = (await check()).filter(({ severity }) => severity === 'error');
    for (const object of refused.flatMap(({ objects = [] }) => objects)) await drop(batch, object);
    const findings = await check();
    assert.deepEqual(
      findings.filter(({ severity }) => severity === 'error'),
      [],
    );
    await demo.apply(MYSQL_CLUSTERS, green);
    await batch.wait('the migration is verified', async () => {
      const { migration, conditions } = (await demo.get(MYSQL_CLUSTERS, 'green')).status ?? {};
      assert.doesNotMatch(migration?.reason ?? '', /Differ|Failed/, JSON.stringify(migration));
      return conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
    });
    await demo.patch({ readOnly: true });
    await demo.readOnly('ReadOnlyInForce');
    const cutOver = await batch.command('migrate', 'cutover', 'green', '--yes', '--timeout', '20m');
    const [source, contents] = [await batch.contents(), await batch.contents('green')];
    // These name tables for something else than a difference.
    const named = findings.filter(({ reason }) => !/PrimaryKey|StorageOptions/.test(reason));
    return [{ contents, source, said: JSON.stringify([refused, named]) + cutOver }];
  },
};

async function drop(batch: Batch, object: string): Promise<void> {
  const [, schema, name] = /(\w+)`?\.`?([^\s`]+)/.exec(object) ?? [];
  const session = await connectToPrimary((await loginsOf(batch, 'demo')).application);
  await session.run('SET foreign_key_checks = 0');
  for (const kind of ['TABLE', 'VIEW', 'PROCEDURE', 'FUNCTION', 'TRIGGER', 'EVENT'])
    await session.run(`DROP ${kind} ${quoted(schema)}.${quoted(name)}`).catch(() => {});
  await session.end();
}

async function loginsOf(batch: Batch, cluster: string) {
  const application = { ...(await batch.demo.login(cluster)), caFile: null };
  const { password } = await batch.loginOf(cluster);
  return { application, definer: { ...application, ...definerAccount(password) } };
}

/** @returns its warnings, or the reason for its refusal */
async function restoreDatabase(database: string, scratch, live): Promise<string> {
  const reader = await connectToPrimary(scratch.definer);
  const session = await connectToPrimary(live.application);
  const common = { signal: NEVER, openDefiner: () => connectToPrimary(live.definer) };
  try {
    await takeTurn(session);
    const staged = await new Transfer(reader, session, {
      ...{ wanted: wantedOf({ database }), requireRoom: () => {}, hasConsumers: false },
      openLive: () => connectToPrimary(live.application),
      confirm: async () => {},
      ...common,
    }).run();
    const outcome = await new Placement(session, staged, { ...common, save: async () => {} }).run();
    return [...outcome.warnings, ...outcome.failures].map((it) => `${database}: ${it}\n`).join('');
  } catch (error) {
    return `${database} was refused: ${error.message}\n`;
  } finally {
    await Promise.all([reader.end(), session.end()]);
    const cleaner = await connectToPrimary(live.application);
    await takeTurn(cleaner);
    await removeStaging(cleaner);
    await cleaner.end();
  }
}
