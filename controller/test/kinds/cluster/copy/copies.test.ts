import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  applyDefaults,
  formatSeparationRequest,
  isHeld,
  parseSeparationRequest,
  SEPARATION_CHOICES,
} from '@radondb/api';
import {
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  CONFIG_MAPS,
  NAMESPACES,
  PODS,
  SECRETS,
  SERVICE_ACCOUNTS,
  STATEFUL_SETS,
} from '@radondb/kube/resources';
import * as fc from 'fast-check';
import { chooseVolume } from '../../../../src/kinds/cluster/copy/choose-volume.ts';
import { planCopy } from '../../../../src/kinds/cluster/copy/plan.ts';
import { ask, condition, restarts } from '../support/a-running-cluster.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { dataOf, World } from '../support/world.ts';

const [A, B] = ['a', 'b'].map((it) => `${it.repeat(8)}-71ca-11e1-9e33-c80aa9429562`);
const BACKUP = { backup: { store: { s3: { bucket: 'backups', region: 'eu' } } } };
const SITES = {
  sites: {
    self: 'east',
    peer: { name: 'west', address: 'west:7443' },
    secretName: 'link',
    active: 'east',
    term: 1,
  },
};

function volume(gtids, more = {}) {
  const usual = { clusterId: 'original', namespace: 'shop', promise: 4, primaryEpoch: 0 };
  return { problem: null, data: { ...usual, isMigrating: false, gtids, ...more } };
}

class Place extends World {
  home: string | undefined;
  volumes = {
    'demo-0': volume(`${A}:1-9`),
    'demo-1': volume(`${A}:1-10`, { primaryEpoch: 4 }),
    'demo-2': volume(`${A}:1-8`),
  };

  constructor(spec, home, uid = `cluster-in-${home}`) {
    super(spec, uid);
    this.home = home;
    const { readCached } = this;
    this.readCached = (resource, name) =>
      resource === NAMESPACES
        ? this.home && { metadata: { uid: this.home } }
        : readCached(resource, name);
    this.members.heldVolume = async ({ member }) => this.volumes[member];
  }

  get config() {
    const map = this.get(CONFIG_MAPS, 'demo-config');
    return map && JSON.parse(dataOf(map, 'cluster.json'));
  }

  override report(member) {
    const report = this.config && !isHeld(this.config.separation) ? super.report(member) : null;
    return report && { ...report, disk: { hasData: true } };
  }

  secret = (name, key) => dataOf(this.get(SECRETS, `demo-${name}`), key);
  separated = () => condition(this.cluster.status, 'Separated');

  /** Runs the command that the status prints. */
  follow(member = '') {
    const { message } = this.cluster.status.conditions.find(({ type }) => type === 'Separated');
    const [, id, choice] = /--id (\S+) --(\S+)/.exec(message);
    ask(this, 'separate', formatSeparationRequest({ clusterId: id, choice, member }));
  }

  copy(home, kinds = [CLAIMS, SECRETS], spec = this.cluster.spec) {
    const copy = new Place(spec, home, `${this.cluster.metadata.uid}-again`);
    copy.epoch = 10;
    for (const kind of kinds)
      for (const { metadata, status: _status, ...object } of this.all(kind)) {
        const { name, labels, annotations } = metadata;
        copy.put(kind, { ...object, metadata: { name, labels, annotations } });
      }
    return copy;
  }
}

async function running(spec = {}) {
  const world = new Place(spec, 'production');
  await converge(world);
  return world;
}

describe('a copied namespace', () => {
  for (const kinds of [
    [CLAIMS],
    [CLAIMS, SECRETS],
    [CLAIMS, SECRETS, CONFIG_MAPS, PODS, STATEFUL_SETS],
  ])
    it(`gets its own identity from ${kinds.length} kinds of objects, wherever the controller is killed`, async () => {
      const original = await running();
      const copy = original.copy('staging', kinds);
      const founders = new Set();
      for (let turn = 0; turn < 70; turn += 1) {
        await reconcileOnce(copy, 1 + (turn % 7));
        if (copy.config === undefined) continue;
        copy.settle();
        if (copy.config.recovery) founders.add(copy.config.recovery.member);
      }
      const { status } = await converge(copy);
      assert.deepEqual([...founders], ['demo-1']);
      assert.deepEqual(
        [copy.separated(), status.copy],
        [undefined, { formerNamespaces: ['shop'] }],
      );
      assert.notEqual(copy.config.members[0].serverId, original.config.members[0].serverId);
      for (const key of [
        ['ca', 'ca.key'],
        ['tls', 'ca.crt'],
        ['internal', 'replication'],
      ])
        assert.notEqual(copy.secret(...key), original.secret(...key));
      const again = copy.copy('staging');
      assert.equal((await converge(again)).status.clusterId, status.clusterId);
    });

  it('is recognized by the host names of a release that recorded no home', async () => {
    const old = new Place({}, undefined);
    await converge(old);
    const copy = old.copy('staging', [CLAIMS, SECRETS, CONFIG_MAPS]);
    const text = JSON.stringify(copy.config).replaceAll('.shop.svc', '.live.svc');
    copy.edit(CONFIG_MAPS, 'demo-config', { data: { 'cluster.json': text } });
    assert.deepEqual((await converge(copy)).status.copy, { formerNamespaces: ['live'] });
    assert.match(copy.config.members[0].host, /\.shop\.svc$/);
  });

  it('uses the store of the original only as its replacement, without waiting for a window', async () => {
    const original = await running({
      ...BACKUP,
      maintenance: { schedule: '0 4 1 7 *', duration: '1h' },
    });
    let copy = original;
    // A copy, its re-creation, and a copy of the copy.
    for (const home of ['elsewhere', 'elsewhere', 'third']) {
      copy = copy.copy(home);
      await converge(copy);
      assert.deepEqual(
        [copy.config.backup, copy.separated()],
        [undefined, 'False StoreOfOriginal'],
      );
    }
    copy.follow();
    const { status } = await converge(copy);
    assert.deepEqual([copy.config.backup.replaces, copy.separated()], ['original', undefined]);
    assert.equal(condition(status, 'PendingRestart'), 'False AllCurrent');
  });

  it('avoids a store that the original got after the copy, until the user sets another', async () => {
    const copy = (await running()).copy('elsewhere', [CLAIMS], BACKUP);
    await converge(copy);
    assert.equal(copy.config.backup, undefined);
    copy.spec({ backup: { store: { s3: { prefix: 'rehearsal' } } } });
    await converge(copy);
    assert.equal(copy.config.backup.store.s3.prefix, 'rehearsal');
  });

  it('starts empty and without the other site if Velero restored no claims', async () => {
    const copy = (await running(SITES)).copy('staging', [SECRETS]);
    copy.edit(SECRETS, 'demo-credentials', {
      metadata: { labels: { 'velero.io/restore-name': 'nightly' } },
      data: { 'replicas-host': btoa('demo-replicas.live.svc') },
    });
    assert.deepEqual((await converge(copy)).status.copy, { formerNamespaces: ['live'] });
    assert.equal(copy.config.sites, undefined);
  });

  it('does not start from an unsound volume while there is a sound one', async () => {
    const copy = (await running()).copy('staging');
    copy.volumes['demo-0'].problem = 'it was being rewound';
    delete copy.volumes['demo-1'];
    await converge(copy);
    ask(copy, 'separate', `${copy.config.clusterId}/new-timeline/demo-0`);
    await converge(copy);
    assert.equal(copy.separated(), 'False CopyVolumesUnusable');
  });

  it('waits for a decision if it has another site', async () => {
    const copy = (await running(SITES)).copy('staging');
    await converge(copy);
    assert.equal(condition(copy.cluster.status, 'Stalled'), 'True CopyChoiceRequired');
    copy.follow();
    await converge(copy);
    assert.deepEqual([copy.config.sites, copy.separated()], [undefined, 'False SiteOfOriginal']);
  });

  it('waits for every voter, unless the user names one', async () => {
    const copy = (await running()).copy('staging');
    delete copy.volumes['demo-1'];
    await converge(copy);
    assert.equal(copy.config.separation.step, 'compare');
    assert.doesNotMatch(JSON.stringify(copy.cluster.status), /--from/);
    copy.nowMs += 600_000;
    await reconcileOnce(copy);
    copy.follow('demo-2');
    await reconcileOnce(copy);
    assert.equal(copy.config.recovery.member, 'demo-2');
    await converge(copy);
    assert.equal(copy.separated(), undefined);
  });

  it('does not start empty', async () => {
    const copy = (await running()).copy('staging');
    for (const it of Object.values(copy.volumes)) it.data = null;
    assert.equal(condition((await converge(copy)).status, 'Stalled'), 'True CopyVolumesUnusable');
  });

  it('keeps a pod until Velero has restored its files', async () => {
    const copy = (await running()).copy('staging', [CLAIMS, SECRETS, PODS]);
    const helper = { name: 'restore-wait' };
    copy.edit(PODS, 'demo-0', { spec: { initContainers: [helper] } });
    const { uid } = copy.get(PODS, 'demo-0').metadata;
    await converge(copy);
    assert.equal(copy.get(PODS, 'demo-0').metadata.uid, uid);
    const done = { ...helper, state: { terminated: { exitCode: 0 } } };
    copy.edit(PODS, 'demo-0', { status: { initContainerStatuses: [done] } });
    await converge(copy);
    assert.equal(copy.separated(), undefined);
  });
});

describe('a cluster at home', () => {
  it('is not disturbed by the first stamp, a new ServiceAccount, or foreign claims and requests', async () => {
    const world = new Place(BACKUP, undefined);
    const { clusterId } = (await converge(world)).status;
    const annotations = { 'radondb.com/home': '{"namespace":"x","uid":"y"}' };
    for (const change of [
      () => (world.home = 'production'),
      () => world.remove(SERVICE_ACCOUNTS, 'demo'),
      () =>
        world
          .all(CLAIMS)
          .map((it) => world.edit(CLAIMS, it.metadata.name, { metadata: { annotations } })),
      () => ask(world, 'separate', 'another-cluster/new-timeline'),
      () => ask(world, 'separate', `${clusterId}/replace`),
      () => world.spec({ replicas: 0 }),
      () => world.spec({ replicas: 3 }),
    ]) {
      change();
      assert.equal((await converge(world)).status.clusterId, clusterId);
    }
    assert.deepEqual([restarts(world), world.config.separation], [[], undefined]);
  });

  it('starts no new timeline that could not finish, or would end other work', async () => {
    const world = await running();
    ask(world, 'separate', `${world.config.clusterId}/new-timeline`);
    const containerStatuses = [
      {
        name: 'mysql',
        lastState: { terminated: { exitCode: 78, message: 'foreign' } },
        state: { running: {} },
      },
    ];
    world.edit(PODS, 'demo-2', { status: { containerStatuses } });
    const seen = await world.observe();
    const status = { ...seen.cluster.status, upgrade: { phase: 'Held' } };
    const isHeldWith = (change) =>
      planCopy({ ...seen, ...change }, applyDefaults(seen.cluster)).isHeld;
    const changes = [
      {},
      { cluster: { ...seen.cluster, status } },
      { restores: [{ status: { phase: 'Restored' } }] },
      { reports: new Map() },
    ];
    assert.deepEqual(changes.map(isHeldWith), [true, false, false, false]);
  });

  it('starts one new timeline on request, when every voter answers, and keeps its CA', async () => {
    const world = await running(BACKUP);
    world.epoch = 10;
    const [{ clusterId }, ca] = [world.config, world.secret('ca', 'ca.crt')];
    world.remove(PODS, 'demo-2');
    ask(world, 'separate', `${clusterId}/new-timeline`);
    await reconcileOnce(world);
    assert.equal(world.separated(), 'False SeparationNotStarted');
    const { status } = await converge(world);
    assert.match(status.clusterId, /^[\da-f-]{36}\.1$/);
    assert.deepEqual([world.secret('ca', 'ca.crt'), status.copy], [ca, undefined]);
  });
});

describe('the choice of a volume', () => {
  const primary = volume(`${A}:1-10`, { primaryEpoch: 4 });
  const unreadable = { problem: 'member.json is damaged', data: null };
  const empty = { problem: null, data: null };
  const cases = {
    'nobody if most volumes are empty': [null, primary, empty, empty],
    'the primary among equals': [1, volume(`${A}:1-10`), primary],
    'a replica that was copied later': [1, primary, volume(`${A}:1-12`)],
    'never an unsound replica': [0, primary, { ...volume(`${A}:1-12`), problem: 'errant' }],
    'not the unacknowledged tail of a former primary': [
      1,
      volume(`${A}:1-3,${B}:1`, { primaryEpoch: 3 }),
      primary,
    ],
    'nobody if a later primary is missing': [
      null,
      primary,
      volume(`${A}:1-9,${B}:1`, { promise: 5 }),
    ],
    'nobody if the primary may be unreadable': [null, unreadable, volume(`${A}:1-9`)],
    'nobody across a restore': [null, primary, volume(`${A}:1-5`, { clusterId: 'original.1' })],
  };
  for (const [name, [chosen, ...volumes]] of Object.entries(cases))
    it(name, () => assert.equal(chooseVolume(new Map(volumes.entries())), chosen));
});

it('a separation request is read as it was written, or not at all', async () => {
  const part = fc.oneof(fc.string(), fc.constantFrom(...SEPARATION_CHOICES));
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 4 }), (parts) => {
      const request = parseSeparationRequest(parts.join('/'));
      return request === null || formatSeparationRequest(request) === parts.join('/').trim();
    }),
  );
});

it('a copy with a first store of its own still stays out of the second store of its original', async () => {
  const backup = { ...BACKUP.backup, copy: { store: { s3: { bucket: 'second' } } } };
  const copy = (await running({ backup })).copy('staging');
  await converge(copy);
  assert.deepEqual(copy.config.separation.stores, ['backups/shop', 'second/shop']);
  const moved = copy.copy('staging', undefined, {
    backup: { ...backup, store: { s3: { bucket: 'own' } } },
  });
  const { status } = await converge(moved);
  assert.match(
    status.conditions.find(({ type }) => type === 'Separated').message,
    /not use its second store/,
  );
  moved.follow();
  await converge(moved);
  assert.deepEqual([moved.separated(), moved.config.separation.stores], [undefined, []]);
});
