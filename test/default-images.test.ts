import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { DEFAULT_MYSQL_IMAGES } from '@radondb/api';

for (const file of ['install.yaml', 'helm/radondb-mysql/values.yaml']) {
  test(`manifests/${file} names our images only in a registry that cannot resolve`, () => {
    const text = readFileSync(new URL(`../manifests/${file}`, import.meta.url), 'utf8');
    assert.deepEqual(
      new Set(text.match(/[\w./-]+\/mysql-(operator|agent)\b/g)),
      new Set(['registry.invalid/mysql-operator', 'registry.invalid/mysql-agent']),
    );
  });

  test(`manifests/${file} names the default MySQL images with their registry`, () => {
    const text = readFileSync(new URL(`../manifests/${file}`, import.meta.url), 'utf8');
    assert.deepEqual(
      new Set(text.match(/[\w./-]*mysql:\d+(\.\d+){2,3}/g)),
      new Set(Object.values(DEFAULT_MYSQL_IMAGES)),
    );
  });
}
