#!/usr/bin/env node
/**
 * `install.mjs FOLDER` is the init container of a member's pod. It copies Node and the agent to
 * FOLDER, so that any MySQL image can run them. Each file is renamed into place when complete.
 */
import { chmod, copyFile, readdir, rename, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LIBATOMIC, loadedLibatomic, redirectLibatomic } from './libatomic.ts';

const folder = process.argv[2];
if (folder === undefined || process.argv.length > 3) {
  process.stderr.write('usage: install.mjs FOLDER\n');
  process.exit(64);
}
// The pods of a local cluster share one installation through symbolic links.
const isLinked = process.env['RADONDB_INSTALL'] === 'link';
const here = dirname(fileURLToPath(import.meta.url));
// The SDKs of some backup stores, which the worker loads on demand.
const sdks = (await readdir(here)).filter((name) => /^sdk-.+\.mjs$/.test(name));
const libatomic = isLinked ? null : await loadedLibatomic();
for (const [from, name, mode] of [
  ...(libatomic === null ? [] : [[libatomic, LIBATOMIC, 0o755] as const]),
  [process.execPath, 'node', 0o755],
  [join(here, 'agent.mjs'), 'agent.mjs', 0o644],
  [join(here, 'member-proxy.mjs'), 'member-proxy.mjs', 0o644],
  [join(here, 'worker.mjs'), 'worker.mjs', 0o644],
  [join(here, 'relay-gate.mjs'), 'relay-gate.mjs', 0o644],
  ...sdks.map((name) => [join(here, name), name, 0o644] as const),
] as const) {
  const fresh = join(folder, `${name}.new`);
  if (isLinked) {
    await rm(fresh, { force: true });
    await symlink(from, fresh);
  } else {
    await copyFile(from, fresh);
    await chmod(fresh, mode);
    if (name === 'node' && libatomic !== null) await redirectLibatomic(fresh);
  }
  await rename(fresh, join(folder, name));
}

// Set only in a pod with the mysqld_exporter sidecar.
const { RADONDB_EXPORTER_OPTIONS, RADONDB_INTERNAL_DIR = '', RADONDB_MYSQL_PORT } = process.env;
if (RADONDB_EXPORTER_OPTIONS !== undefined) {
  const { writeExporterOptions } = await import('./config/exporter-account.ts');
  await writeExporterOptions(
    RADONDB_EXPORTER_OPTIONS,
    RADONDB_INTERNAL_DIR,
    Number(RADONDB_MYSQL_PORT),
  );
}
