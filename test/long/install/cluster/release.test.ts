/** The files of `npm run release`, as a user gets them. RADONDB_RELEASE names an existing folder. */
import assert from 'node:assert/strict';
import {
  cpSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { LOCAL_STORE } from '@radondb/api';
import { findKubeParts } from '@radondb/binaries';
import { dataFolderLayout } from '../../../../local-runtime/src/data-folder/layout.ts';
import { LAST_RELEASE, releasedRoot } from '../../../compatibility/released.ts';
import { Installation, ROOT } from '../../../support/install/installed-package.ts';

const readJson = (...path) => JSON.parse(readFileSync(join(...path), 'utf8'));
const { name: PRODUCT, version } = readJson(ROOT, 'package.json');
const SOURCE = [process.execPath, '--conditions=@radondb/source'];
const ROWS = 'SELECT GROUP_CONCAT(note ORDER BY id) FROM kept';
const helm = await findKubeParts(['helm'], { env: process.env, build: 'never' }).then(
  (parts) => parts.helm.file,
  () => null,
);

describe('a release', () => {
  let user: Installation;
  let release: string;

  before(async () => {
    user = new Installation();
    release = resolve(process.env['RADONDB_RELEASE'] ?? join(user.folder, 'release'));
    if (process.env['RADONDB_RELEASE'] === undefined) {
      const main = join(ROOT, 'scripts/src/release/main.ts');
      await user.run([...SOURCE, main, '--registry', 'registry.example/team', '--out', release]);
    }
    const tarball = join(release, `${PRODUCT}-${version}.tgz`);
    await user.run(['npm', 'install', '--global', '--ignore-scripts', tarball]);
  });
  after(() => user?.close());

  it('has a checksum for every file', async () => {
    const checked = await user.run(['sha256sum', '--check', '--strict', 'SHA256SUMS'], release);
    const files = readdirSync(release).filter((name) => name !== 'SHA256SUMS');
    assert.deepEqual(checked.match(/^.+(?=: OK$)/gm), files.toSorted());
    assert.equal(files.filter((name) => name.endsWith('.cdx.json')).length, 6);
  });

  it('installs the locked version of every dependency, and lists it in the SBOM', async () => {
    assert.equal(await user.run(['radondb', '--version']), `${version}\n`);
    const cwd = join((await user.run(['npm', 'root', '--global'])).trim(), PRODUCT);
    const { packages } = readJson(ROOT, 'package-lock.json');
    const expected = Object.entries(packages)
      .filter(([folder, { dev, link }]) => folder.startsWith('node_modules/') && !dev && !link)
      .filter(
        ([, { os = 'linux', cpu = process.arch }]) => `${os} ${cpu}` === `linux ${process.arch}`,
      )
      .map(([folder, entry]) => [folder, entry.version]);
    const patterns = ['**/node_modules/*/package.json', '**/node_modules/@*/*/package.json'];
    const installed = globSync(patterns, { cwd }).map((path) => [
      dirname(path),
      readJson(cwd, path),
    ]);
    assert.deepEqual(
      Object.fromEntries(installed.map(([folder, manifest]) => [folder, manifest.version])),
      Object.fromEntries(expected),
    );
    const { components } = readJson(release, `${PRODUCT}-${version}.cdx.json`);
    const listed = new Set(components.map((entry) => `${entry.name}@${entry.version}`));
    const names = installed.map(([, manifest]) => `${manifest.name}@${manifest.version}`);
    assert.deepEqual(
      names.filter((name) => !listed.has(name)),
      [],
    );
  });

  it('has a raft package that imports without the sources', async () => {
    const project = join(user.folder, 'project');
    mkdirSync(project);
    writeFileSync(join(project, 'package.json'), '{}');
    await user.run(['npm', 'install', join(release, `radondb-raft-${version}.tgz`)], project);
    const program = "import('@radondb/raft').then(({ Raft }) => console.log(typeof Raft.open))";
    assert.equal(await user.run(['node', '--eval', program], project), 'function\n');
  });

  it('names its own images in install.yaml and in the chart', {
    skip: helm === null && 'npm run tools -- --kube builds helm',
  }, async () => {
    const archive = `images-${version}.oci.tar`;
    const { manifests } = JSON.parse(
      await user.run(['tar', '-xOf', archive, 'index.json'], release),
    );
    const nameOf = ({ annotations }) => annotations['org.opencontainers.image.ref.name'];
    const isLoaded = nameOf(manifests[0]).startsWith('registry.invalid/');
    const imagesIn = (text) => new Set(text.match(/[^\s"]+\/mysql-(operator|agent)[:@][^\s"]+/g));
    assert.deepEqual(
      imagesIn(readFileSync(join(release, 'install.yaml'), 'utf8')),
      new Set(manifests.map((image) => nameOf(image) + (isLoaded ? '' : `@${image.digest}`))),
    );
    const chart = join(release, `radondb-mysql-${version}.tgz`);
    const rendered = await user.run([helm, 'template', 'radondb', chart]);
    assert.deepEqual(imagesIn(rendered), new Set(manifests.map(nameOf)));
    const cluster = join(release, `radondb-mysql-cluster-${version}.tgz`);
    assert.match(await user.run([helm, 'template', 'shop', cluster]), /kind: MysqlCluster/);
  });

  it('opens the data folder of the last release, and restores from its backup store', async () => {
    const main = join(await releasedRoot(LAST_RELEASE), 'cli/src/main.ts');
    const earlier = (...args) =>
      user.run(['env', 'RADONDB_LOCAL_BACKUPS=manual', ...SOURCE, main, ...args]);
    const current = (...args) => user.run(['radondb', ...args]);
    const sql = async (radondb, text) =>
      (await radondb('mysql', 'demo', '--', '--default-character-set=utf8mb4', '-Ne', text)).trim();
    const login = async (radondb) => {
      const credentials = JSON.parse(await radondb('credentials', 'demo', '--format', 'json'));
      return [credentials.user, credentials.password, credentials.database];
    };
    const up = ['up', '--detach', '--timeout', '220s'];
    const data = join(user.folder, 'home/.local/share/radondb-mysql');
    const { backups, formatFile } = dataFolderLayout(data);

    await earlier(...up);
    await sql(
      earlier,
      "CREATE TABLE kept (id INT KEY, note TEXT); INSERT INTO kept VALUES (1, 'backup 🐬')",
    );
    await earlier('backup', 'create', 'demo', '--name', 'released', '--no-verify');
    await sql(earlier, "INSERT INTO kept VALUES (2, 'archive'); CREATE TABLE marker (id INT KEY)");
    const deadline = performance.now() + 120_000;
    const found = () => earlier('backup', 'find', 'demo', '--match', 'marker').catch(String);
    while (!(await found()).includes('CREATE TABLE')) {
      assert.ok(performance.now() < deadline, 'the last statement was not archived');
      await sleep(1_000);
    }
    const credentials = await login(earlier);
    await earlier('down');
    const store = join(user.folder, 'released-store');
    cpSync(backups, store, { recursive: true });

    await current(...up);
    assert.deepEqual(await login(current), credentials);
    await sql(current, "INSERT INTO kept VALUES (3, 'upgraded')");
    assert.equal(await sql(current, ROWS), 'backup 🐬,archive,upgraded');
    await current('backup', 'verify', 'released');
    await current('down');

    // Only the store survives, exactly as the last release left it.
    for (const path of readdirSync(data).map((name) => join(data, name)))
      if (path !== formatFile) rmSync(path, { recursive: true });
    cpSync(store, backups, { recursive: true });
    const file = join(user.folder, 'cluster.yaml');
    const bootstrap = { restore: { optional: true } };
    const spec = { replicas: 1, backup: { store: LOCAL_STORE }, bootstrap };
    const type = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster' };
    writeFileSync(file, JSON.stringify({ ...type, metadata: { name: 'demo' }, spec }));
    await current(...up, '--file', file);
    assert.equal(await sql(current, ROWS), 'backup 🐬,archive');
  });
});
