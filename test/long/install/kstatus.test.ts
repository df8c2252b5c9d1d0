/** Flux and `helm --wait` judge our objects with kstatus. This compares it with Argo CD's scripts. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { customResourceDefinition, KINDS } from '@radondb/api/crd';
import { findOnPath } from '@radondb/binaries';
import { readCustomizations } from '../../support/argocd/customizations.ts';

const skip = (await findOnPath('go', process.env)).length === 0 && 'go is not on PATH';

const HEALTH = {
  Current: 'Healthy',
  InProgress: 'Progressing',
  Terminating: 'Progressing',
  Failed: 'Degraded',
};

/** The fixtures that the scripts judge differently, with the status that kstatus gives them. */
const DIFFERENCES = {
  // kstatus takes an observed object without conditions for a ready one. The controller writes none.
  'MysqlCluster/no_conditions': 'Current',
  'MysqlDatabase/no_conditions': 'Current',
  'MysqlUser/no_conditions': 'Current',
  // It has no status for Suspended.
  'MysqlCluster/paused': 'Current',
  'MysqlCluster/hibernated': 'InProgress',
  'MysqlCluster/upgrade_held': 'Current',
  // It reads no reasons, and no conditions but Ready, Reconciling and Stalled.
  'MysqlCluster/applier_stopped': 'InProgress',
  'MysqlCluster/standby_link_down': 'InProgress',
  'MysqlCluster/maximum_size': 'Current',
  'MysqlCluster/replacing_volumes': 'Current',
  'MysqlCluster/upgrade_backing_up': 'Current',
  'MysqlDatabase/standby': 'InProgress',
  'MysqlUser/standby': 'InProgress',
};

/** What the API server gives an object that has no status. */
function defaultStatusOf(kind) {
  const [version] = customResourceDefinition(KINDS.find((it) => it.kind === kind)).spec.versions;
  return version.schema.openAPIV3Schema.properties.status.default;
}

test('kstatus agrees with the health of every fixture, except for the listed ones', {
  skip,
}, () => {
  const fixtures = readCustomizations().flatMap(({ kind, healthTests, object }) =>
    healthTests.map(({ inputPath, healthStatus }) => ({
      name: `${kind}/${inputPath.replace(/^testdata\/|\.yaml$/g, '')}`,
      health: healthStatus.status,
      object: { status: defaultStatusOf(kind), ...object('health', inputPath) },
    })),
  );
  const statuses = execFileSync('go', ['run', '-mod=readonly', '-trimpath', './kstatus'], {
    cwd: new URL('../../../lib/binaries/kube/helm', import.meta.url),
    env: { ...process.env, CGO_ENABLED: '0', GOFLAGS: '', GOWORK: 'off' },
    input: JSON.stringify(fixtures.map(({ object }) => object)),
    encoding: 'utf8',
  })
    .trim()
    .split('\n');
  assert.equal(statuses.length, fixtures.length);
  const differences = fixtures.flatMap(({ name, health }, index) =>
    HEALTH[statuses[index]] === health ? [] : [[name, statuses[index]]],
  );
  assert.deepEqual(Object.fromEntries(differences), DIFFERENCES);
});
