import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

for (const file of ['install.yaml', 'helm/radondb-mysql/values.yaml'])
  test(`manifests/${file} names our images only in a registry that cannot resolve`, () => {
    const text = readFileSync(new URL(`../manifests/${file}`, import.meta.url), 'utf8');
    assert.deepEqual(
      new Set(text.match(/[\w./-]+\/mysql-(operator|agent)\b/g)),
      new Set(['registry.invalid/mysql-operator', 'registry.invalid/mysql-agent']),
    );
  });
