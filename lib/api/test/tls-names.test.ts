import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tlsSecretName } from '../src/names.ts';
import { certManagerName } from '../src/tls.ts';

test("cert-manager's Secret cannot be the members' Secret of another cluster", () => {
  const suffix = tlsSecretName('x').slice(1);
  assert.ok(!certManagerName('demo').endsWith(suffix));
});
