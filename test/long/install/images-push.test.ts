/** `npm run images -- --push` against Debian's docker-registry, with a password. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { findOnPath, runCommand } from '@radondb/binaries';
import { parseAllDocuments } from 'yaml';
import { readLayout } from '../../support/images/unpacked.ts';
import { freePorts } from '../../support/machine/ports.ts';
import { eventually } from '../../support/mysql/mysqld-sandbox.ts';

const MAIN = fileURLToPath(new URL('../../../scripts/src/images/main.ts', import.meta.url));
/** The bcrypt hash of the password `test`. */
const HTPASSWD = 'pusher:$2b$04$8/zsMLVEd6/U7q0vJM/iX.f/nyvPIb7JsqgfIWWMurTe0Bd/8Lr/G\n';
const NEEDED = ['docker-registry', 'skopeo', 'qemu-aarch64', 'qemu-x86_64'];
const found = await Promise.all(NEEDED.map((name) => findOnPath(name, process.env)));
const skip =
  found.some((paths) => paths.length === 0) && 'apt-get install docker-registry skopeo qemu-user';

describe('pushing the images', { skip, timeout: 600_000 }, () => {
  let folder: string;
  let registry: ChildProcess;
  let host: string;
  let env: NodeJS.ProcessEnv;
  const references = {};

  const run = (file, ...args) => runCommand({ file, args }, { env, cwd: folder });
  const ok = async (file, ...args) => {
    const { code, stdout, stderr } = await run(file, ...args);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const push = () => [process.execPath, MAIN, '--out', 'layout', '--push', `${host}/team`];

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'radondb-push-'));
    host = `127.0.0.1:${(await freePorts(1))[0]}`;
    env = { ...process.env, REGISTRY_AUTH_FILE: join(folder, 'auth.json') };
    await writeFile(join(folder, 'htpasswd'), HTPASSWD);
    const config = {
      version: '0.1',
      storage: { filesystem: { rootdirectory: join(folder, 'registry') } },
      http: { addr: host },
      auth: { htpasswd: { realm: 'test', path: join(folder, 'htpasswd') } },
    };
    await writeFile(join(folder, 'config.yaml'), JSON.stringify(config));
    registry = spawn('docker-registry', ['serve', 'config.yaml'], { cwd: folder, stdio: 'ignore' });
    await eventually('the registry answers', () =>
      fetch(`http://${host}/v2/`).then(Boolean, () => false),
    );
  });
  after(async () => {
    if (registry?.kill()) await once(registry, 'exit');
    await rm(folder, { recursive: true, force: true });
  });

  it('prints no manifest without a login, and says how to log in', async () => {
    const { code, stdout, stderr } = await run(...push(), '--insecure', '--arch', 'arm64');
    assert.deepEqual([code, stdout], [1, '']);
    assert.match(stderr, /Log in first: skopeo login 127\.0\.0\.1/);
  });

  it('prints a manifest and writes Helm values that name the pushed digests', async () => {
    const auths = { [host]: { auth: btoa('pusher:test') } };
    await writeFile(env.REGISTRY_AUTH_FILE, JSON.stringify({ auths }));
    const manifest = await ok(...push(), '--insecure');
    assert.doesNotMatch(manifest, /registry\.invalid/);
    const containers = parseAllDocuments(manifest)
      .map((document) => document.toJS())
      .filter(({ kind }) => kind === 'Deployment')
      .flatMap(({ spec }) => spec.template.spec.containers);
    const { images } = JSON.parse(await readFile(join(folder, 'layout/values.json'), 'utf8'));
    const full = ({ repository, tag, digest }) => `${repository}:${tag}@${digest}`;
    assert.deepEqual(
      containers.map(({ image }) => image),
      [full(images.operator), full(images.operator)],
    );
    const agent = containers[0].env.find(({ name }) => name === 'RADONDB_AGENT_IMAGE');
    assert.equal(agent.value, full(images.agent));
    for (const [name, { repository, tag, digest }] of Object.entries(images)) {
      const from = `docker://${repository}:${tag}`;
      const index = await ok('skopeo', 'inspect', '--raw', '--tls-verify=false', from);
      assert.equal(`sha256:${createHash('sha256').update(index).digest('hex')}`, digest);
      references[name] = `docker://${repository}@${digest}`;
    }
  });

  for (const [arch, emulator, machine] of [
    ['amd64', 'qemu-x86_64', 'x64'],
    ['arm64', 'qemu-aarch64', 'arm64'],
  ]) {
    it(`serves images for ${arch} whose Node starts on their own libraries`, async () => {
      for (const [name, from] of Object.entries(references)) {
        const to = `oci:${arch}:${name}`;
        await ok('skopeo', '--override-arch', arch, 'copy', '--src-tls-verify=false', from, to);
      }
      const images = await readLayout(join(folder, arch));
      assert.deepEqual([...images.keys()], ['operator', 'agent']);
      const root = await images.get('operator').unpack(join(folder, `root-${arch}`));
      const libraries = `LD_LIBRARY_PATH=${root}/usr/lib/${emulator.slice(5)}-linux-gnu`;
      const node = [emulator, '-L', root, '-E', libraries, join(root, 'radondb/node')];
      assert.equal(await ok(...node, '-p', 'process.arch'), `${machine}\n`);
      assert.match(await ok(...node, join(root, 'radondb/operator.mjs'), '--help'), /controller/);
    });
  }
});
