import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { renderDockerfile } from '../../src/images/dockerfile.ts';
import { layerOf } from '../../src/images/layer.ts';
import { imageOf, layoutFiles } from '../../src/images/oci.ts';
import { AGENT, IMAGES, OPERATOR } from '../../src/images/product.ts';
import { sbomOf } from '../../src/images/sbom.ts';
import { file, link, treeOf } from '../../src/images/tree.ts';

const METADATA = {
  ...{ version: '1.2.3', architecture: 'amd64', revision: null },
  created: '1970-01-01T00:00:00Z',
};

suite('images', () => {
  test('a tree has every folder above its files, each before what is in it', () => {
    const tree = treeOf([
      ['b/c/d', file('x')],
      ['a', link('b')],
    ]);
    assert.deepEqual([...tree.keys()], ['a', 'b', 'b/c', 'b/c/d']);
    assert.throws(() => treeOf([['/etc/passwd', file('')]]), /no path within a root/);
    assert.throws(() => treeOf([['a/../../b', file('')]]), /no path within a root/);
  });

  test('a layer’s bytes depend on its tree alone, in whatever order it was put together', async () => {
    const entries = [
      ['a/x', file('1')],
      ['b', file('2', 0o755)],
    ] as const;
    const first = await layerOf(treeOf(entries), 'comment');
    const second = await layerOf(treeOf(entries.toReversed()), 'comment');
    assert.equal(second.digest, first.digest);
    const other = await layerOf(treeOf([...entries, ['b', file('2', 0o644)]]), 'comment');
    assert.notEqual(other.digest, first.digest);
    assert.equal(first.unpackedBytes, 2);
    // The header of gzip: no time.
    assert.deepEqual([...first.content.subarray(4, 8)], [0, 0, 0, 0]);
  });

  test('a layout has each blob once, also one that two images share', async () => {
    const shared = await layerOf(treeOf([['a', file('shared')]]), 'shared');
    const images = IMAGES.map((spec) => imageOf(spec, [shared], METADATA));
    const files = layoutFiles(images);
    // The layer, and a config and a manifest for each image.
    assert.equal(
      [...files.keys()].filter((it) => it.startsWith('blobs/sha256/')).length,
      1 + 2 * 2,
    );
    const index = JSON.parse(files.get('index.json')?.toString('utf8') ?? '');
    assert.deepEqual(
      index.manifests.map((it: { annotations: object }) => it.annotations),
      ['operator', 'agent'].map((name) => ({
        'io.containerd.image.name': `registry.invalid/mysql-${name}:1.2.3`,
        'org.opencontainers.image.ref.name': `registry.invalid/mysql-${name}:1.2.3`,
      })),
    );
  });

  test('the commit is a label when it is told', async () => {
    const layers = [await layerOf(treeOf([]), '')];
    const labels = (revision: string | null) =>
      JSON.parse(imageOf(AGENT, layers, { ...METADATA, revision }).config.content.toString('utf8'))
        .config.Labels;
    const key = 'org.opencontainers.image.revision';
    assert.equal(labels('abc')[key], 'abc');
    assert.ok(!Object.hasOwn(labels(null), key));
  });

  test('the Dockerfile has the images’ entry points, users and labels', () => {
    const text = renderDockerfile('1.2.3', '24.0.0');
    for (const { name, entrypoint, title } of IMAGES) {
      const stage = text.slice(text.indexOf(`FROM scratch AS ${name}`));
      assert.ok(stage.includes(`ENTRYPOINT ${JSON.stringify(entrypoint)}`));
      assert.ok(stage.includes(`title="${title}"`));
      assert.ok(stage.includes('USER 65532:65532'));
    }
    assert.match(text, /^FROM \S+ docker\.io\/library\/node:24\.0\.0-/m);
  });

  test('the SBOM writes licences as CycloneDX does: an id or an expression', () => {
    const integrity = `sha512-${Buffer.from('digest').toString('base64')}`;
    const of = (name: string, license: string | null) =>
      ({ name, license, version: '1.0.0', integrity, licenseText: null }) as const;
    const sbom = JSON.parse(
      sbomOf({
        ...{ image: OPERATOR, version: '1.2.3', node: { version: '24.0.0', sha256: 'ab' } },
        debian: [],
        npm: [of('@a/b', 'MIT'), of('c', '(MIT OR Apache-2.0)'), of('d', null)],
      }),
    );
    const [, first, second, third] = sbom.components;
    assert.equal(first.purl, 'pkg:npm/%40a/b@1.0.0');
    assert.equal(first.hashes[0].content, Buffer.from('digest').toString('hex'));
    assert.deepEqual(first.licenses, [{ license: { id: 'MIT' } }]);
    assert.deepEqual(second.licenses, [{ expression: '(MIT OR Apache-2.0)' }]);
    assert.equal(third.licenses, undefined);
    assert.equal(sbom.serialNumber, undefined);
  });
});
