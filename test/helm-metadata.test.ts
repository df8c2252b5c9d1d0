/** The chart's files for Rancher and KubeSphere, against the formats that their manuals describe. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { parse } from 'yaml';

const read = (file) =>
  parse(readFileSync(new URL(`../manifests/helm/radondb-mysql/${file}`, import.meta.url), 'utf8'));

/** https://ranchermanager.docs.rancher.com/how-to-guides/new-user-guides/helm-charts-in-rancher/create-apps */
const RANCHER = {
  annotations: [
    'display-name',
    'namespace',
    'release-name',
    'os',
    'requests-cpu',
    'requests-memory',
  ],
  fields: [
    'variable',
    'label',
    'description',
    'type',
    'required',
    'group',
    'min',
    'max',
    'show_if',
  ],
  types: { string: 'string', int: 'integer', boolean: 'boolean' },
};

describe('the metadata of the chart', () => {
  it('has the required fields and only documented Rancher annotations', () => {
    const { apiVersion, name, version, annotations } = read('Chart.yaml');
    assert.deepEqual([apiVersion, name], ['v2', 'radondb-mysql']);
    assert.match(version, /^\d+\.\d+\.\d+$/);
    for (const [key, value] of Object.entries(annotations)) {
      assert.equal(typeof value, 'string', key);
      const [group, annotation] = key.split('/');
      if (group === 'catalog.cattle.io') assert.ok(RANCHER.annotations.includes(annotation), key);
    }
  });

  it('asks only for values that exist, with their types and limits', () => {
    const { questions } = read('questions.yaml');
    const schema = read('values.schema.json');
    for (const question of questions) {
      const { variable, label, type, min, max, show_if: condition } = question;
      for (const field of Object.keys(question)) assert.ok(RANCHER.fields.includes(field), field);
      assert.ok(label, variable);
      const value = variable.split('.').reduce((it, step) => it.properties[step], schema);
      assert.deepEqual([RANCHER.types[type], min, max], [value.type, value.minimum, value.maximum]);
      if (condition !== undefined)
        assert.ok(
          questions.some((it) => condition === `${it.variable}=true`),
          condition,
        );
    }
  });
});
