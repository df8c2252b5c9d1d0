/**
 * A changed digest restarts the members of existing clusters, or sends them their settings again.
 * `RADONDB_UPDATE_GOLDEN=1` adds the lines of a new defaults version. It changes no existing line.
 */
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { CLUSTER_CONFIG_FILE, LATEST_DEFAULTS_VERSION } from '@radondb/api';
import { configMap } from '../../../../src/kinds/cluster/resources/config-map.ts';
import { desiredObjects } from '../../../../src/kinds/cluster/resources/objects.ts';
import { aModel, FULL_SPEC } from './a-model.ts';

const PINNED = new URL('pinned-digests.txt', import.meta.url);

const withFlags = (isOn) => ({
  readOnly: isOn,
  tls: { mode: isOn ? 'required' : 'preferred' },
  monitoring: { history: isOn },
  storage: { size: '50Gi', nodeReservePercent: isOn ? 20 : 0 },
  binlog: { endpoint: isOn, maxAge: '48h', ...(isOn && { singleConsumerAccounts: ['cdc'] }) },
  logs: { slow: { enabled: isOn }, audit: { enabled: isOn } },
  ha: {
    failover: { delay: '3s', immediateOnCrash: isOn, onSlowDisk: isOn },
    flowControl: { enabled: isOn, maxCatchUp: '2s' },
    endBlockingSessions: isOn ? 'voters' : 'none',
    readFallback: isOn ? 'replica' : 'none',
    warmReplicas: isOn,
    waitForDDL: isOn,
    memoryGuard: isOn,
  },
});

const SPECS = {
  empty: {},
  full: FULL_SPEC,
  backup: { backup: { store: { s3: { bucket: 'backups' } } } },
  on: withFlags(true),
  off: withFlags(false),
};

function digestsOf(model) {
  const text = configMap(model).object.data[CLUSTER_CONFIG_FILE];
  const { online } = JSON.parse(text);
  const templates = desiredObjects(model)
    .filter(({ object }) => object.kind === 'StatefulSet')
    .map(({ object }) => object.spec.template.metadata.annotations['radondb.com/static-revision']);
  return [
    `restart=${online.restartRevision}`,
    `dynamic=${online.dynamicRevision}`,
    `pods=${templates}`,
  ].join(' ');
}

for (let version = 1; version <= LATEST_DEFAULTS_VERSION; version += 1)
  test(`defaults version ${version} keeps its digests`, () => {
    for (const [name, spec] of Object.entries(SPECS)) {
      const key = `${version} ${name} `;
      const line = key + digestsOf(aModel(spec, {}, {}, version));
      const pinned = () =>
        readFileSync(PINNED, 'utf8')
          .split('\n')
          .find((it) => it.startsWith(key));
      if (process.env['RADONDB_UPDATE_GOLDEN'] === '1' && !pinned())
        appendFileSync(PINNED, `${line}\n`);
      assert.equal(line, pinned());
    }
  });
