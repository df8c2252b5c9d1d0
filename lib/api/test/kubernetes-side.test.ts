import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { applyDefaults } from '../src/defaults/mysql-cluster.ts';
import { applyDatabaseDefaults } from '../src/defaults/mysql-database.ts';
import { applyUserDefaults } from '../src/defaults/mysql-user.ts';
import { parseQuantity } from '../src/quantity.ts';
import { parseManifest } from '../src/validate/manifest.ts';
import { aCluster, aDatabase, aUser } from './builders.ts';

describe('defaults of accounts and schemas', () => {
  it('are complete and idempotent', () => {
    const user = applyUserDefaults(aUser());
    assert.deepEqual(user.spec, {
      clusterRef: { name: 'demo', namespace: 'shop' },
      user: 'app',
      hosts: ['%'],
      grants: [],
      tls: { require: 'none' },
      limits: {
        maxQueriesPerHour: 0,
        maxUpdatesPerHour: 0,
        maxConnectionsPerHour: 0,
        maxUserConnections: 0,
      },
      passwordSecretRef: { name: 'app', key: 'password' },
      keepOldPassword: '1h',
      reclaimPolicy: 'Delete',
    });
    const database = applyDatabaseDefaults(aDatabase());
    assert.deepEqual(database.spec, {
      clusterRef: { name: 'demo', namespace: 'shop' },
      name: 'orders',
      characterSet: 'utf8mb4',
      reclaimPolicy: 'Retain',
    });
    assert.deepEqual(applyDefaults(applyDefaults(aCluster())), applyDefaults(aCluster()));
  });

  it('require a client certificate when its issuer or subject is set', () => {
    const { tls } = applyUserDefaults(aUser({ tls: { subject: '/CN=app' } })).spec;
    assert.deepEqual(tls, { require: 'x509', subject: '/CN=app' });
  });
});

describe('quantities', () => {
  it('compare exactly in any notation', () => {
    for (const [one, other] of [
      ['512Mi', 536_870_912],
      ['1.5Gi', '1536Mi'],
      ['500m', '0.5'],
      ['2k', 2000],
      ['1100.1m', '1.1001'],
    ] as const) {
      assert.equal(parseQuantity(one), parseQuantity(other));
    }
    for (let milli = 1; milli <= 16_000; milli += 1) {
      assert.equal(parseQuantity(`${milli}m`), parseQuantity(String(milli / 1000)));
    }
    assert.ok(parseQuantity('0.000000001m') > parseQuantity(0));
    for (const text of ['', '1.', '-1', '20GB', '1e3', 'Gi']) {
      assert.throws(() => parseQuantity(text), RangeError);
    }
  });
});

describe('without Kubernetes', () => {
  it('each ignored field gets one warning', () => {
    const { clusters, problems, warnings } = parseManifest([
      aCluster({ storage: { size: '1Gi' }, mysql: { resources: {} }, paused: false }),
    ]);
    assert.deepEqual([clusters.length, problems], [1, []]);
    assert.deepEqual(
      warnings.map(({ field }) => field),
      ['spec.mysql.resources', 'spec.storage', 'spec.paused'],
    );
  });

  it('hibernation is rejected, and backups must be applied with kubectl', () => {
    const backup = { apiVersion: 'radondb.com/v1', kind: 'Backup' };
    const { clusters, problems } = parseManifest([aCluster({ replicas: 0 }), backup]);
    assert.deepEqual(clusters, []);
    assert.match(problems[0]?.message ?? '', /radondb down/);
    assert.match(problems[1]?.message ?? '', /Backup in a separate file/);
  });

  it('users and databases are validated, and may share a name', () => {
    const database = { ...aDatabase(), metadata: aUser().metadata };
    const good = parseManifest([aCluster(), database, aUser()]);
    assert.deepEqual([good.accountObjects, good.problems], [[database, aUser()], []]);
    const { problems } = parseManifest([aUser(), aUser(), aDatabase({ name: 'mysql' })]);
    assert.deepEqual(
      problems.map(({ object, field }) => `${object} ${field}`),
      ['MysqlUser/app metadata.name', 'MysqlDatabase/orders spec.name'],
    );
  });
});
