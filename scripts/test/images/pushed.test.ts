import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, test } from 'node:test';
import { ARCHITECTURES } from '@radondb/binaries';
import * as fc from 'fast-check';
import { layerOf } from '../../src/images/layer.ts';
import { ImageInputError } from '../../src/images/lock.ts';
import { imageOf, layoutEntries, layoutFiles } from '../../src/images/oci.ts';
import { AGENT, IMAGES } from '../../src/images/product.ts';
import { pushWithDocker, requireProgram } from '../../src/images/push.ts';
import { manifestFor, parseRegistry } from '../../src/images/pushed.ts';
import { treeOf } from '../../src/images/tree.ts';

const DIGEST = `sha256:${'ab'.repeat(32)}`;

suite('pushing the images', () => {
  test('a registry is accepted as users paste it', () => {
    for (const text of ['r.example/a', 'https://r.example/a/', ' docker://R.example/a\n'])
      assert.equal(parseRegistry(text), 'r.example/a');
    assert.equal(parseRegistry('localhost:5000'), 'localhost:5000');
  });

  test('an invalid registry is refused with its cause, and a password is not repeated', () => {
    assert.throws(() => parseRegistry('team'), /For Docker Hub, use docker\.io\/team/);
    for (const text of ['', 'r.example/Team', 'r.example/a:1.0', '--flag'])
      assert.throws(() => parseRegistry(text), /is not a registry/);
    assert.throws(
      () => parseRegistry('me:hunter2@r.example'),
      (error) => /no credentials/.test(error.message) && !error.message.includes('hunter2'),
    );
  });

  test('any text is refused or gives a name that is safe in YAML and in a command', async () => {
    const unit = fc.constantFrom(...'ab1./:-_ $"\n#');
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 10 }), (text) => {
        try {
          assert.match(parseRegistry(text), /^[a-z0-9][a-z0-9.:/_-]*$/);
        } catch (error) {
          if (!(error instanceof ImageInputError)) throw error;
        }
      }),
      { seed: 1, numRuns: 2_000 },
    );
  });

  test('a manifest without the image is an error', () => {
    const image = { spec: AGENT, repository: 'r.example/a', tag: 't', digest: DIGEST };
    assert.throws(() => manifestFor('image: other', '1.0.0', [image]), /npm run generate/);
  });

  test('an image with two architectures is one name with an index', async () => {
    const layers = [await layerOf(treeOf([]), '')];
    const metadata = { version: '1.2.3', revision: null, created: '1970-01-01T00:00:00Z' };
    const images = ['amd64', 'arm64'].flatMap((architecture) =>
      IMAGES.map((spec) => imageOf(spec, layers, { ...metadata, architecture })),
    );
    const entries = layoutEntries(images);
    assert.equal(entries.length, 2);
    for (const { root } of entries) {
      const index = JSON.parse(layoutFiles(images).get(`blobs/${root.digest.replace(':', '/')}`));
      const found = index.manifests.map((it) => it.platform.architecture);
      assert.deepEqual(found, ['amd64', 'arm64']);
    }
  });

  test('a Docker that cannot build two platforms gets advice', async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'radondb-docker-'));
    t.after(() => rm(folder, { recursive: true }));
    await writeFile(join(folder, 'docker'), '#!/bin/sh\nexit 1', { mode: 0o755 });
    const options = { registry: 'r.example', version: '1', env: { PATH: folder }, onProgress() {} };
    await assert.rejects(
      pushWithDocker('/source', Object.values(ARCHITECTURES), options),
      /docker buildx create --use.*--arch amd64/,
    );
  });

  test('Docker is called once per image and its digest is used', async (t) => {
    const folder = await mkdtemp(join(tmpdir(), 'radondb-docker-'));
    t.after(() => rm(folder, { recursive: true }));
    const env = { PATH: folder };
    await assert.rejects(requireProgram('docker', env), /docker is not on PATH/);
    const script = `#!/bin/sh
echo "$@" >>${folder}/calls
echo '{"containerimage.digest":"${DIGEST}"}' >"\${6#*=}"`;
    await writeFile(join(folder, 'docker'), script, { mode: 0o755 });
    const pushed = await pushWithDocker('/source', Object.values(ARCHITECTURES), {
      registry: 'r.example/a',
      isInsecure: false,
      version: '1.2.3',
      env,
      onProgress: () => {},
    });
    assert.deepEqual(
      pushed.map(({ repository, digest }) => `${repository}@${digest}`),
      [`r.example/a/mysql-operator@${DIGEST}`, `r.example/a/mysql-agent@${DIGEST}`],
    );
    assert.match(
      await readFile(join(folder, 'calls'), 'utf8'),
      /linux\/amd64,linux\/arm64 --target=agent --tag=r\.example\/a\/mysql-agent:1\.2\.3-\d{14} /,
    );
  });
});
