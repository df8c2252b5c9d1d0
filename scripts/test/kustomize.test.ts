import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { aFolder } from '../../lib/binaries/test/builders.ts';
import { buildFolder, renderDocuments } from '../src/generated/kustomize.ts';

const DEPLOYMENT = `# why
kind: Deployment
metadata: {name: a}
spec:
  template:
    spec:
      containers:
        - name: sidecar
          image: other
        - name: main
          image: placeholder
          env:
            - {name: FIRST, value: x}
            - {name: IMAGE, value: placeholder}
`;
const KUSTOMIZATION = `
resources: [deployment.yaml]
images: [{name: placeholder, newName: registry/a, newTag: "1"}]
replacements:
  - source: {kind: Deployment, name: a, fieldPath: "spec.template.spec.containers.[name=main].image"}
    targets:
      - select: {kind: Deployment, name: a}
        fieldPaths: ["spec.template.spec.containers.[name=main].env.[name=IMAGE].value"]
`;

test('resources in their order, images and replacements put in, comments kept', async (t) => {
  const root = await aFolder(t);
  await mkdir(join(root, 'base'));
  await writeFile(join(root, 'Kustomization'), 'resources: [first.yaml, base]\n');
  await writeFile(join(root, 'first.yaml'), 'kind: A\n---\nkind: B\n');
  await writeFile(join(root, 'base/kustomization.yaml'), KUSTOMIZATION);
  await writeFile(join(root, 'base/deployment.yaml'), DEPLOYMENT);
  const text = renderDocuments(await buildFolder(root));
  const expected = DEPLOYMENT.replace('image: placeholder', 'image: registry/a:1').replace(
    '{name: IMAGE, value: placeholder}',
    '{name: IMAGE, value: registry/a:1}',
  );
  assert.equal(text, `kind: A\n---\nkind: B\n---\n${expected}`);
});

test('a text that is given takes the place of the file on disk', async (t) => {
  const root = await aFolder(t);
  await writeFile(join(root, 'kustomization.yaml'), 'resources: [a.yaml]\n');
  await writeFile(join(root, 'a.yaml'), 'kind: Old\n');
  const built = await buildFolder(root, async (path) =>
    path.endsWith('/a.yaml') ? 'kind: New\n' : 'resources: [a.yaml]\n',
  );
  assert.equal(renderDocuments(built), 'kind: New\n');
});

test('what it does not know is an error that names the file, never left out', async (t) => {
  const root = await aFolder(t);
  await writeFile(join(root, 'kustomization.yaml'), 'resources: []\nnamePrefix: x-\n');
  await assert.rejects(buildFolder(root), /kustomization\.yaml: namePrefix is not known/);
});

test('a replacement whose place is not there is an error', async (t) => {
  const root = await aFolder(t);
  await writeFile(
    join(root, 'kustomization.yaml'),
    KUSTOMIZATION.replace('[name=IMAGE]', '[name=NONE]'),
  );
  await writeFile(join(root, 'deployment.yaml'), DEPLOYMENT);
  await assert.rejects(buildFolder(root), /there is no element \[name=NONE\]/);
});
