import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { copyOf } from '../src/restore/copy-spec.ts';
import { describePlan } from '../src/restore/describe.ts';

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const GIB = 2 ** 30;
const store = { s3: { bucket: 'b' } };
const planOf = (backup = {}, more = {}) => ({
  timeline: 'one',
  backup: { mysqlVersion: '9.7.4', settings: {}, diskBytes: GIB, encrypted: false, ...backup },
  ...more,
});
const live = (spec, status = {}) => ({ spec, status: { clusterId: 'one.2', ...status } });
const object = (name, status) => ({ spec: { clusterRef: { name } }, status });
const copy = ({ cluster = null, plan = planOf(), backups = [], ...resolved }, wanted = {}) =>
  copyOf(
    { cluster, plan, backups, resolved: { name: 'demo', store, ...resolved } },
    { name: 'copy', restore: { from: 'F' }, hasBackups: true, ...wanted },
  );

describe('the copy of a running cluster', () => {
  it('is not a site, runs no initSql, and does not get the addresses of the original', () => {
    const spec = {
      ...{ replicas: 0, storage: { size: '1Ti' }, sites: {}, routing: {}, paused: true },
      deletionProtection: true,
      ...{ initSql: { sql: 'DO 1' }, bootstrap: { migrate: {} }, migration: {} },
    };
    assert.deepEqual(copy({ cluster: live(spec) }), {
      spec: {
        mysql: { version: '9.7', config: {} },
        storage: { size: '1Ti' },
        bootstrap: { restore: { from: 'F' } },
      },
      warnings: [],
    });
  });

  it('keeps the client CAs, and says what becomes of the certificate and its names', () => {
    const tls = { mode: 'required', secretName: 'company', extraNames: ['db.example.com'] };
    const { spec, warnings } = copy({ cluster: live({ tls }) });
    assert.deepEqual(spec.tls, { mode: 'required', secretName: 'company' });
    assert.equal(warnings.length, 2);
    assert.match(warnings[0], /Secret company only if .* copy-primary.* copy-ca-bundle/);
    assert.match(warnings[1], /db\.example\.com/);
    const again = copy({ plan: planOf({}, { spec: { tls } }) }, { name: 'demo' });
    assert.deepEqual(again.spec.tls, tls);
    assert.doesNotMatch(again.warnings.join(), /certificate/);
  });

  it('spreads its own members, and names the other fields that mention the original', () => {
    const podOf = (name) => {
      const matchLabels = { 'radondb.com/cluster': name, team: 'demo' };
      const matchExpressions = [
        { key: 'app.kubernetes.io/instance', operator: 'In', values: [name] },
      ];
      const terms = [{ labelSelector: { matchExpressions }, topologyKey: 'zone' }];
      return {
        affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
        topologySpreadConstraints: [{ labelSelector: { matchLabels } }],
        volumes: [{ name: 'demonstration', secret: { secretName: 'demo-credentials' } }],
      };
    };
    const { spec, warnings } = copy({ cluster: live({ pod: podOf('demo') }) });
    assert.deepEqual(spec.pod, podOf('copy'));
    assert.deepEqual(warnings, [
      'These fields are copied unchanged, and may still refer to demo: spec.pod.topologySpreadConstraints[0].labelSelector.matchLabels.team, spec.pod.volumes[0].secret.secretName.',
    ]);
  });

  it('keeps the proxy, without the settings of its Service', () => {
    const proxy = { enabled: true, replicas: 3 };
    const routing = { proxy: { ...proxy, type: 'NodePort', nodePort: 30_000 } };
    assert.deepEqual(copy({ cluster: live({ routing }) }).spec.routing, { proxy });
  });

  it('gets the size that the original has grown to', () => {
    const expand = { maximum: '100Gi' };
    const storageOf = (size) =>
      copy({ cluster: live({ storage: { size: '10Gi', expand } }, { storage: { size } }) }).spec
        .storage;
    assert.deepEqual(storageOf('24Gi'), { size: '24Gi', expand });
    assert.deepEqual(storageOf('5Gi'), { size: '10Gi', expand });
    assert.deepEqual(storageOf('200Gi'), { size: '200Gi' });
  });

  it('gets the series of the backup, without the image and the settings of a newer one', () => {
    const config = { max_connections: 7, 'activate-mandatory-roles': 'ON' };
    const cluster = live({ mysql: { version: '9.7', image: 'mysql:9.7', config } });
    const old = copy({ cluster, plan: planOf({ mysqlVersion: '8.4.6' }) });
    assert.deepEqual(old.spec.mysql, { version: '8.4', config: { max_connections: 7 } });
    assert.match(old.warnings[0], /operator's image/);
    assert.deepEqual(copy({ cluster }).spec.mysql, cluster.spec.mysql);
  });

  it('gets the recorded spec only if the running cluster is another one of that name', () => {
    const plan = planOf({}, { spec: { replicas: 5 } });
    assert.equal(copy({ cluster: live({ replicas: 1 }), plan }).spec.replicas, 1);
    const other = live({ replicas: 1, pod: { priorityClassName: 'p' } }, { clusterId: 'two' });
    const { replicas, pod } = copy({ cluster: other, plan }).spec;
    assert.deepEqual([replicas, pod], [5, other.spec.pod]);
  });

  it('stays encrypted although the original no longer is', () => {
    const plan = planOf({ encrypted: true, recipients: ['age1a'] });
    const { spec } = copy({ cluster: live({ backup: { store } }), plan, identitySecret: 'k' });
    assert.deepEqual(spec.backup.encryption, { recipients: ['age1a'], identitySecret: 'k' });
  });

  it('keeps the workload identity with --no-backup', () => {
    const serviceAccountAnnotations = { role: 'r' };
    const cluster = live({ backup: { store, serviceAccountAnnotations } });
    const { spec } = copy({ cluster }, { hasBackups: false });
    assert.deepEqual([spec.backup, spec.pod], [undefined, { serviceAccountAnnotations }]);
  });
});

describe('the copy of a deleted cluster', () => {
  it('gets the recorded settings and encryption, and writes to the store that was read', () => {
    const spec = {
      mysql: { version: '9.7', config: { default_time_zone: '+02:00' } },
      storage: { size: '50Gi' },
      backup: { store: 'old', encryption: { recipients: ['age1b'], identitySecret: 'lost' } },
    };
    const plan = planOf({ encrypted: true, recipients: ['age1a'] }, { spec });
    assert.deepEqual(copy({ plan, identitySecret: 'k' }).spec, {
      ...spec,
      backup: { store, encryption: { recipients: ['age1b'], identitySecret: 'k' } },
      bootstrap: { restore: { from: 'F' } },
    });
  });

  it('without a recorded spec fits the backup, and says that it has default settings', () => {
    const settings = { lower_case_table_names: '1', innodb_page_size: '16384' };
    const { spec, warnings } = copy({ plan: planOf({ settings, diskBytes: 100 * GIB }) });
    assert.deepEqual(spec.mysql.config, { lower_case_table_names: '1' });
    assert.equal(spec.storage.size, '150Gi');
    assert.match(warnings[0], /spec of demo is not known/);
  });

  it('is refused rather than uploaded in plain text', () => {
    const plan = planOf({ encrypted: true });
    assert.throws(() => copy({ plan }), /Pass --identity-secret/);
    assert.throws(() => copy({ plan, identitySecret: 'k' }), /plain text. Pass --no-backup/);
    assert.throws(() => copy({ identitySecret: 'k' }), /plain text. Pass --no-backup/);
    assert.equal(copy({ plan, identitySecret: 'k' }, { hasBackups: false }).spec.backup, undefined);
  });

  it('without a plan gets the series of the Backup object that precedes the target', () => {
    const backups = [
      ['8.4.6', '2026-01-01T00:00:00Z', 5],
      ['9.7.4', '2026-02-01T00:00:00Z', 9],
    ].map(([mysqlVersion, consistentAt, last]) =>
      object('demo', { id: mysqlVersion, mysqlVersion, consistentAt, gtids: `${UUID}:1-${last}` }),
    );
    const seriesOf = (to, more) =>
      copy({ plan: null, backups, ...more }, { restore: { to } }).spec.mysql.version;
    assert.equal(seriesOf({ end: 'archive' }), '9.7');
    assert.equal(seriesOf({ end: 'backup' }, { backup: '8.4.6' }), '8.4');
    assert.equal(seriesOf({ time: '2026-01-15T00:00:00Z' }), '8.4');
    assert.equal(seriesOf({ beforeGtid: `${UUID}:7` }), '8.4');
    assert.throws(() => seriesOf({ beforeGtid: `${UUID}:2` }), /Cannot determine the MySQL series/);
  });
});

it("supersedes an earlier copy of the same name, but never the origin's own timeline", () => {
  const plan = planOf({}, { supersedes: 'old' });
  const supersededBy = (origin, wanted) => copy(origin, wanted).spec.bootstrap.restore.supersedes;
  assert.equal(supersededBy({ plan }), 'old');
  assert.equal(supersededBy({ backups: [object('copy', { id: 'i', timeline: 't' })] }), 't');
  assert.equal(supersededBy({ plan }, { restore: { supersedes: 'mine' } }), 'mine');
  assert.equal(supersededBy({ plan }, { name: 'demo' }), undefined);
});

it("prints the plan's warnings without control characters", () => {
  const plan = planOf({ storedBytes: 1 }, { segments: 0, segmentBytes: 0, warnings: ['a\x1bb'] });
  assert.equal(describePlan(plan, {}).at(-1), 'Warning:   a\\u001bb');
});

it('a restored cluster never writes to the second store of its original', () => {
  const second = { s3: { bucket: 'second' } };
  const spec = { backup: { store, copy: { store: second } } };
  const plan = planOf({}, { spec });
  for (const origin of [
    { cluster: live(spec) },
    { cluster: live(spec), store: second },
    { plan },
  ]) {
    assert.deepEqual(copy(origin).spec.backup, { store });
    assert.match(copy(origin).warnings[0], /has no second store/);
  }
  const restored = copy({ plan, store: second });
  assert.equal(restored.spec.backup, undefined);
  assert.match(restored.warnings[0], /takes no backups/);
});
