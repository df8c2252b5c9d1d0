import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXPIRES_AFTER, IN_USE } from '@radondb/api';
import { ApiError } from '@radondb/kube';
import { scratchName } from '@radondb/kube/clusters';
import { hasExpired, ScratchExpiry } from '../../../../src/kinds/cluster/restore/scratch-expiry.ts';

const [MINUTE, DAY] = [60_000, 86_400_000];
const START = Date.UTC(2026, 2, 1);
const TABLES = { 'radondb.com/scratch-of': 'shop' };
const DRILL = { ...TABLES, 'radondb.com/drill': 'a1' };
const at = (ms: number): string => new Date(START + ms).toISOString();

function scratch(annotations = {}, metadata = {}, spec = {}) {
  return {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: {
      ...{ name: 'shop-scratch', namespace: 'db', uid: 'u1', resourceVersion: '7' },
      creationTimestamp: at(0),
      labels: TABLES,
      annotations: { [EXPIRES_AFTER]: '24h', [IN_USE]: at(0), ...annotations },
      ...metadata,
    },
    spec,
  } as const;
}

/** A controller whose two clocks the test moves. */
function controller({ backups = [], claims = [], refuses = (_) => null } = {}) {
  const clock = { wallMs: START + 2 * DAY, monotonicMs: 0 };
  const [deleted, notes] = [[], []];
  const expiry = new ScratchExpiry({
    now: () => clock.wallMs,
    monotonicMs: () => clock.monotonicMs,
    read: (_, { name }) => claims.find((it) => it.metadata.name === name),
    backupsOf: () => backups,
    events: { record: ({ reason, note }) => notes.push(`${reason}: ${note}`) },
    client: {
      async delete({ kind }, { name }, { preconditions }) {
        const code = refuses(name);
        if (code)
          throw new ApiError({
            code,
            reason: code === 409 ? 'Conflict' : 'Forbidden',
            message: 'refused',
          });
        deleted.push([kind, name, preconditions]);
      },
    },
  });
  const after = (ms: number, cluster): Promise<boolean> => {
    clock.monotonicMs += ms;
    return expiry.deleteIfExpired(cluster, new AbortController().signal);
  };
  const expire = async (cluster): Promise<boolean> =>
    (await after(0, cluster)) || (await after(15 * MINUTE, cluster));
  return { clock, deleted, notes, after, expire };
}

test('a scratch cluster expires after its last use and its creation', () => {
  assert.equal(hasExpired(scratch(), START + DAY, DAY), false);
  assert.equal(hasExpired(scratch(), START + DAY + 1, DAY), true);
  for (const later of [
    scratch({ [IN_USE]: at(DAY) }),
    scratch({}, { creationTimestamp: at(DAY) }),
  ]) {
    assert.equal(hasExpired(later, START + 2 * DAY, DAY), false);
    assert.equal(hasExpired(later, START + 2 * DAY + 1, DAY), true);
  }
  const long = 'x'.repeat(40);
  for (const suffix of ['drill', 'drill-copy']) {
    const labels = { ...DRILL, 'radondb.com/scratch-of': long };
    const drill = scratch({}, { name: scratchName(long, suffix), labels });
    assert.equal(hasExpired(drill, START + 2 * DAY, DAY), true);
  }
});

test('no other cluster ever expires', () => {
  const uses = ['swap', 'never', undefined, '', '0', '2026-03-01', '2026-02-30T00:00:00Z'];
  const lifetimes = ['never', undefined, '', '0s', '1d', '-1h', '24', `${'9'.repeat(30)}h`];
  for (const cluster of [
    ...uses.map((it) => scratch({ [IN_USE]: it })),
    ...lifetimes.map((it) => scratch({ [EXPIRES_AFTER]: it })),
    scratch({}, { annotations: undefined }),
    scratch({}, { creationTimestamp: undefined }),
    scratch({}, { labels: {} }),
    scratch({}, { name: 'reports' }),
    scratch({}, { name: 'shop' }),
    scratch({}, { name: 'shop-drill' }),
    scratch({}, { name: 'reports', labels: DRILL }),
    scratch({}, { labels: DRILL }),
    scratch({}, {}, { deletionProtection: true }),
  ])
    assert.equal(hasExpired(cluster, START + 999 * DAY, 999 * DAY), false, JSON.stringify(cluster));
});

test('the controller watches for 15 minutes, or for a shorter lifetime, before it deletes', async () => {
  for (const [lifetime, watchedMs] of [
    ['24h', 15 * MINUTE],
    ['5m', 5 * MINUTE],
  ] as const) {
    const { after, clock, deleted, notes } = controller();
    const cluster = scratch({ [EXPIRES_AFTER]: lifetime });
    await after(DAY, cluster);
    clock.wallMs += 999 * DAY;
    assert.equal(await after(watchedMs - 1, cluster), false);
    assert.deepEqual(deleted, []);
    assert.equal(await after(1, cluster), true);
    assert.deepEqual(deleted, [
      ['MysqlCluster', 'shop-scratch', { uid: 'u1', resourceVersion: '7' }],
    ]);
    assert.deepEqual(notes, [
      `ScratchExpired: Deleted the scratch cluster, which was last used at ${at(0)} and expired ${lifetime} later.`,
    ]);
  }
});

test('a cluster that is renewed by a clock far behind is not deleted', async () => {
  const { after, deleted } = controller();
  for (let ms = 0; ms < 120 * MINUTE; ms += MINUTE)
    await after(MINUTE, scratch({ [IN_USE]: at(ms - 365 * DAY) }));
  assert.deepEqual(deleted, []);
});

test('the watch starts again after a swap, and for a new cluster of the same name', async () => {
  for (const between of [scratch({ [IN_USE]: 'swap' }), scratch({}, { uid: 'u0' })]) {
    const { after, deleted } = controller();
    await after(0, scratch());
    await after(DAY, between);
    await after(DAY, scratch());
    assert.deepEqual(deleted, []);
  }
});

const backup = (name: string, labels = {}) => ({ metadata: { name, uid: name, labels } });
const drill = scratch(
  {},
  { name: 'shop-drill', labels: DRILL },
  { backup: { store: { s3: { bucket: 'b', prefix: 'prod/drill_a1' } } } },
);

test('an expired drill loses its Backup, and the Event names what remains', async () => {
  const backups = [backup('own', DRILL), backup('stuck', DRILL), backup('mine')];
  const claims = [
    { metadata: { name: 'data-shop-drill-0', ownerReferences: [{ uid: 'u1' }] } },
    { metadata: { name: 'data-shop-drill-1' } },
  ];
  const { expire, deleted, notes } = controller({
    backups,
    claims,
    refuses: (name) => name === 'stuck' && 403,
  });
  await expire(drill);
  assert.deepEqual(
    deleted.map(([, name]) => name),
    ['shop-drill', 'own'],
  );
  assert.match(
    notes.join(),
    /Delete prod\/drill_a1\/ from the backup store.* remain: PersistentVolumeClaim data-shop-drill-1, Backup stuck, Backup mine\.$/,
  );
});

test('nothing is deleted or reported if the cluster has changed since it was cached', async () => {
  const { expire, deleted, notes } = controller({
    backups: [backup('own', DRILL)],
    refuses: (name) => name === 'shop-drill' && 409,
  });
  await expire(drill);
  assert.deepEqual([deleted, notes], [[], []]);
});

test('a refused deletion is an error', async () => {
  await assert.rejects(controller({ refuses: () => 403 }).expire(scratch()), /refused/);
});
