/** A backup, its verification and its proof on slow volumes, beside a release. See README.md. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { ensureBackupAccount } from '../../agent/src/ha/mysqld/accounts/backup-account.ts';
import { removeBackup } from '../../lib/backup/src/job/delete-backup.ts';
import { openStore } from '../../lib/backup/src/store/open-store.ts';
import { CURRENT_ROOT, releasedRoot } from '../../test/compatibility/released.ts';
import { openBackedUpServer } from '../../test/support/backup/backed-up-server.ts';
import { startMinio } from '../../test/support/backup/minio.ts';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';

const TARGET = 2.5;
const ROWS_PER_MEGABYTE = 1_850;
const BATCH_ROWS = 20_000;
/** The share of each table in the size. */
const SHAPES = {
  large: () => [1],
  mix: () => [0.4, 0.2, 0.1, 0.1, ...Array(10).fill(0.01), ...Array(100).fill(0.001)],
  small: (tables: number) => Array(tables).fill(1 / tables),
};

const { values } = parseArgs({
  options: {
    shapes: { type: 'string', default: Object.keys(SHAPES).join(',') },
    megabytes: { type: 'string', default: '500,2000' },
    tables: { type: 'string', default: '10000' },
    pairs: { type: 'string', default: '1' },
    release: { type: 'string' },
    'megabytes-per-second': { type: 'string', default: '250' },
    'server-mib': { type: 'string', default: '490' },
  },
});
const sizes = values.megabytes.split(',').map(Number);
assert.ok(
  sizes.every((it, at) => it > (sizes[at - 1] ?? 0)),
  '--megabytes takes ascending sizes',
);
const shapes = values.shapes.split(',');
for (const name of shapes) assert.ok(name in SHAPES, `--shapes takes ${Object.keys(SHAPES)}`);
const found = await findRealMysqld();
assert.ok('installation' in found, 'mysqld is missing');

const run = promisify(execFile);
const print = (line: string) => process.stdout.write(`${line}\n`);
const median = (all: number[]) => all.toSorted((a, b) => a - b)[Math.floor(all.length / 2)];
const trees = [{ name: 'this tree', root: CURRENT_ROOT }];
if (values.release !== undefined) {
  const { stdout } = await run('git', ['rev-parse', values.release], { cwd: CURRENT_ROOT });
  trees.push({ name: values.release, root: await releasedRoot(stdout.trim()) });
}
const folder = await mkdtemp(join(tmpdir(), 'radondb-night-'));

async function slowDisk(name: string) {
  const [state, library] = [join(folder, name), join(folder, `${name}.so`)];
  await writeFile(state, Buffer.alloc(32));
  const limit = `-DBYTES_PER_SECOND=${Number(values['megabytes-per-second']) * 1e6}`;
  const source = join(import.meta.dirname, 'slow-disk.c');
  await run('cc', ['-O2', '-shared', '-fPIC', `-DSTATE="${state}"`, limit, '-o', library, source]);
  const { file, args } = found.installation.mysqld;
  const mysqld = { file: '/usr/bin/env', args: [`LD_PRELOAD=${library}`, file, ...args] };
  return { state, library, mysqld };
}

/** Each row has about 450 bytes, of which half are random, and an entry in a random index. */
async function grow(source, shares: number[], fromMegabytes: number, toMegabytes: number) {
  // With its small redo log, the donor would write the whole random index at each checkpoint.
  await source.write('ALTER INSTANCE DISABLE INNODB REDO_LOG');
  for (const [table, share] of shares.entries()) {
    const rowsAt = (megabytes: number) => Math.ceil(megabytes * share * ROWS_PER_MEGABYTE);
    const statements = [
      `CREATE TABLE IF NOT EXISTS shop.t${table} (id BIGINT PRIMARY KEY, token BINARY(16) NOT NULL UNIQUE, n INT, body VARCHAR(400))`,
    ];
    for (let done = rowsAt(fromMegabytes); done < rowsAt(toMegabytes); done += BATCH_ROWS)
      statements.push(`INSERT INTO shop.t${table}
        WITH RECURSIVE r AS (SELECT 1 i UNION ALL SELECT i + 1 FROM r WHERE i < ${Math.min(BATCH_ROWS, rowsAt(toMegabytes) - done)})
        SELECT ${done} + i, RANDOM_BYTES(16), 0, CONCAT(HEX(RANDOM_BYTES(100)), REPEAT('lorem ipsum ', 16)) FROM r`);
    // The first backup at this size has the rows, so the archive does not need them.
    const unlogged = `SET sql_log_bin = 0, cte_max_recursion_depth = ${BATCH_ROWS}`;
    for (const statement of statements) await source.write(unlogged, statement);
  }
  await source.write('ALTER INSTANCE ENABLE INNODB REDO_LOG');
}

async function runTask(source, minio, disk, request: { root: string }) {
  const { JOB_NODE_ARGS } = await import(join(request.root, 'lib/api/src/backup/index.ts'));
  const account = await source.session((it) => ensureBackupAccount(it, 'secret'));
  const program = join(import.meta.dirname, 'night-job.ts');
  const child = run(process.execPath, ['--conditions=@radondb/source', ...JOB_NODE_ARGS, program], {
    env: { ...process.env, LD_PRELOAD: disk.library },
  });
  const input = {
    ...request,
    settings: minio.settings,
    mounts: minio.mounts,
    timeline: source.timeline,
    place: { ...source.place, mysqld: { ...source.place.mysqld, command: disk.mysqld } },
    donor: { ...source.member.source, member: 'demo-0', ...account, format: 2 },
    memoryBytes: Number(values['server-mib']) * 2 ** 20,
    disk: disk.state,
  };
  child.child.stdin.end(JSON.stringify(input));
  return JSON.parse((await child).stdout);
}

function printRow(name: string, row): void {
  const cells = [
    ...[row.seconds, row.cpuSeconds].map((it) => it.toFixed(1)),
    ...[row.peakMiB, row.singleReads].map(Math.round),
    ...[row.readBytes, row.writtenBytes, row.sentBytes].map((it) => Math.round(it / 1e6)),
  ];
  print(name.padEnd(22) + cells.map((it) => String(it).padStart(11)).join(''));
}

/** One row in 100 of the first table changes before the backup, and one in 1,000 after it. */
async function night(source, task, { name, root }, rows: number) {
  const change = async (count: number) => {
    for (let done = 0; done < count; done += 1_000)
      await source.write(
        `UPDATE shop.t0 SET n = n + 1 WHERE id > ${done} ORDER BY id LIMIT ${Math.ceil(Math.min(1_000, count - done))}`,
      );
    await source.archive();
  };
  await change(rows / 100);
  const backup = await task({ root, task: 'backup', id: randomUUID() });
  await change(rows / 1_000);
  const { id, data } = backup.result;
  const verify = await task({ root, task: 'verify', id });
  const prove = await task({ root, task: 'prove', id });
  assert.equal(verify.result.outcome, 'Verified', verify.result.message);
  assert.equal(prove.result.outcome, 'Proven', prove.result.message);
  const titles = ['s', 'CPU s', 'peak MiB', '1-page', 'read MB', 'wrote MB', 'store MB'];
  const title = `${name}, ${Math.round(data.bytes / 1e6)} MB`;
  print(`\n${title.padEnd(22)}${titles.map((it) => it.padStart(11)).join('')}`);
  const total = { id, bytes: data.bytes };
  for (const [kind, { phases }] of Object.entries({ backup, verify, prove }))
    for (const [phase, row] of Object.entries(phases)) {
      printRow(`${kind} ${phase}`, row);
      for (const [key, it] of Object.entries(row))
        total[key] = key === 'peakMiB' ? Math.max(total[key] ?? 0, it) : (total[key] ?? 0) + it;
    }
  printRow('together', total);
  return total;
}

/** @returns the nights of each tree, by size and then by pair */
async function measure(shape: string, disks) {
  const minio = await startMinio();
  const store = await openStore(minio.settings, minio.mounts);
  const myCnf = ['innodb_buffer_pool_size = 2G', 'innodb_redo_log_capacity = 64M'];
  const installation = { ...found.installation, mysqld: disks.member.mysqld };
  const source = await openBackedUpServer(installation, { store, myCnf });
  const task = (request) => runTask(source, minio, disks.job, request);
  const shares = SHAPES[shape](Number(values.tables));
  const nights = new Map(trees.map((tree) => [tree, sizes.map(() => Array.of())]));
  try {
    for (const [at, megabytes] of sizes.entries()) {
      print(`\nLoading ${megabytes} MB into ${shares.length} table(s)`);
      await grow(source, shares, sizes[at - 1] ?? 0, megabytes);
      await source.archive();
      let { id } = (await task({ root: CURRENT_ROOT, task: 'backup', id: randomUUID() })).result;
      const rows = megabytes * shares[0] * ROWS_PER_MEGABYTE;
      for (let pair = 0; pair < Number(values.pairs); pair += 1)
        for (const tree of pair % 2 === 0 ? trees : trees.toReversed()) {
          const total = await night(source, task, tree, rows);
          nights.get(tree)[at].push(total);
          // The store needs room for only two backups.
          await removeBackup(source.job, id);
          id = total.id;
        }
      await removeBackup(source.job, id);
    }
    return nights;
  } finally {
    await Promise.all([source.sandbox.close(), minio.stop()]);
  }
}

/** The difference between the last size and the first, for each GB. With one size, all of it. */
function furtherGigabyte(bySize, pair: number, key: string): number {
  const [first, last] = [bySize.length > 1 ? bySize[0][pair] : {}, bySize.at(-1)[pair]];
  return ((last[key] - (first[key] ?? 0)) * 1e9) / (last.bytes - (first.bytes ?? 0));
}

try {
  const disks = { member: await slowDisk('member'), job: await slowDisk('job') };
  for (const shape of shapes) {
    const nights = await measure(shape, disks);
    const slopes = (tree, key: string) =>
      nights.get(tree)[0].map((_, pair) => furtherGigabyte(nights.get(tree), pair, key));
    print(`\n${shape}, for each further GB (medians):`);
    for (const tree of trees) {
      const keys = Object.keys(nights.get(tree)[0][0]).filter((it) => it !== 'id');
      const row = Object.fromEntries(keys.map((key) => [key, median(slopes(tree, key))]));
      printRow(tree.name, {
        ...row,
        peakMiB: Math.max(
          ...nights
            .get(tree)
            .flat()
            .map((it) => it.peakMiB),
        ),
      });
    }
    if (trees.length === 1) continue;
    const [own, released] = trees.map((tree) => slopes(tree, 'seconds'));
    const ratios = own.map((seconds, pair) => released[pair] / seconds);
    const isMissed = shape !== 'small' && median(ratios) < TARGET;
    const verdict = isMissed ? `, which MISSES the target of ${TARGET}` : '';
    print(
      `${median(ratios).toFixed(2)} times as fast (${ratios.map((it) => it.toFixed(2))})${verdict}`,
    );
    if (isMissed) process.exitCode = 1;
  }
} finally {
  await rm(folder, { recursive: true, force: true });
}
