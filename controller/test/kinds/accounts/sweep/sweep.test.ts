/** The check of a cluster's accounts, with a simulated agent that applies what it is asked. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApiError } from '@radondb/kube';
import { CONFIG_MAPS } from '@radondb/kube/resources';
import { AccountSweeps } from '../../../../src/kinds/accounts/sweep/sweeps.ts';
import { aRunningCluster } from '../../cluster/support/a-running-cluster.ts';

const NEVER = new AbortController().signal;
const ALL = { namespaces: { from: 'All' } };
const SHARED = { ...ALL, sharedSchemas: [{ namespace: 'team', schemas: ['orders'] }] };
const running = await aRunningCluster();
const seen = await running.observe();
const { name, namespace, uid } = seen.cluster.metadata;

const aUser = ({ spec = {}, status = {}, ...metadata } = {}) => ({
  metadata: { name: 'web', namespace: 'team', uid: 'u1', ...metadata },
  spec: { clusterRef: { name, namespace }, ...spec },
  status: { retainedGrants: [], ...status },
});

function aCluster(account = {}, spec = {}) {
  const world = {
    account: {
      user: 'web',
      host: '%',
      owner: { name: 'team/web', uid: 'u1' },
      retained: false,
      locked: false,
      schemas: ['orders'],
      note: { cluster: null, keep: false, suspendedUid: null },
      ...account,
    },
    spec: { accounts: SHARED, ...spec },
    users: [],
    cached: null,
    claims: [],
    labels: {},
    events: [],
    conditions: [],
    messages: [],
    status: {},
    defaultsVersion: 2,
    generation: 1,
    nowMs: 0,
    refusal: null,
    sweep,
  };
  const space = () => ({ metadata: { labels: world.labels } });
  const sweeps = new AccountSweeps({
    now: () => world.nowMs,
    read: space,
    within: ({ kind }) => (kind === 'MysqlUser' ? (world.cached ?? world.users) : []),
    manages: (it) => it !== world.unmanaged,
    usersIn: () => [],
    events: { record: ({ reason }) => world.events.push(reason) },
    client: {
      get: async ({ kind }) =>
        kind === 'Namespace' ? space() : { metadata: { uid, generation: world.generation } },
      async list({ kind }) {
        if (world.refusal !== null) throw world.refusal as Error;
        return { items: kind === 'MysqlUser' ? world.users : [] };
      },
    },
    members: {
      markedAccounts: async () => ({ accounts: [world.account], claims: world.claims }),
      async accounts(_target, { kind, from, locked, revoke, note, withdrawBinlog }) {
        if (kind === 'moveOwners') {
          const { owner } = world.account;
          owner.name = owner.name.replace(`${from}/`, `${namespace}/`);
          return { done: true, changes: [], problems: [] };
        }
        if (withdrawBinlog) world.account = { ...world.account, binlog: undefined };
        const schemas = world.account.schemas.filter((it) => !revoke.includes(it));
        world.account = { ...world.account, locked: locked ?? world.account.locked, schemas, note };
        return { done: true, changes: ['ALTER USER'], problems: [] };
      },
    },
  });
  /** Resolves to the account's state after two checks, of which the second must change nothing. */
  async function sweep(change = {}) {
    Object.assign(world, change);
    const map = structuredClone(running.get(CONFIG_MAPS, 'demo-config'));
    const config = {
      ...JSON.parse(map.data['cluster.json']),
      defaultsVersion: world.defaultsVersion,
    };
    map.data['cluster.json'] = JSON.stringify(config);
    const observation = {
      ...seen,
      cluster: {
        ...seen.cluster,
        metadata: { name, namespace, uid, generation: 1 },
        spec: world.spec,
        status: { ...seen.cluster.status, copy: world.status.copy },
      },
      objects: new Map([...seen.objects, ['ConfigMap/demo-config', map]]),
    };
    const status = { ...seen.cluster.status, ...world.status };
    const accounts = [];
    for (const _ of [1, 2]) {
      observation.nowMs = world.nowMs += 120_000;
      await sweeps.run(observation, status, NEVER);
      accounts.push(world.account);
    }
    assert.equal(accounts[1], accounts[0], 'the second check changes nothing');
    const { conditions } = sweeps.withConditions(observation, {});
    world.conditions = conditions.map((it) => `${it.type}=${it.status} ${it.reason}`);
    world.messages = conditions.map((it) => it.message);
    return [world.account.locked ? 'locked' : 'open', ...world.account.schemas].join(' ');
  }
  return world;
}

const UNCLAIMED = ['AccountsUnclaimed=True MysqlUserMissing'];
const LOCKED = ['AccountsChecked=True AccountsLocked'];
const UNENFORCED = ['AccountsChecked=False NotEnforced'];

describe('a copy of the volumes', () => {
  const status = { copy: { formerNamespaces: ['prod'] } };

  for (const cluster of [null, 'original'])
    it(`keeps an account of the former namespace that has the note ${cluster}`, async () => {
      const note = { cluster, keep: false, suspendedUid: null };
      const world = aCluster({ owner: { name: 'prod/web', uid: 'u1' }, note }, { accounts: {} });
      assert.equal(await world.sweep({ status }), 'open orders');
      assert.deepEqual([world.conditions, world.events], [UNCLAIMED, []]);
    });

  it("does not follow the MysqlUser of the original's tenant", async () => {
    const world = aCluster({ note: { cluster: 'original', keep: false, suspendedUid: null } });
    const users = [aUser({ spec: { clusterRef: { name, namespace: 'prod' } } })];
    await world.sweep({ status, users });
    assert.equal(await world.sweep({ users: [] }), 'open orders');
  });
});

describe('a retained account', () => {
  it('works until its namespace is removed, also without a note', async () => {
    const world = aCluster({ retained: true });
    assert.equal(await world.sweep(), 'open orders');
    assert.deepEqual([world.conditions, world.events], [[], []]);
    assert.equal(await world.sweep({ spec: {} }), 'locked');
    assert.deepEqual(world.events, ['AccountLocked', 'GrantsRevoked']);
    assert.deepEqual(world.conditions, LOCKED);
    assert.equal(await aCluster({ retained: true }, { accounts: {} }).sweep(), 'locked');
  });

  it('follows the labels of its namespace, and keeps its grants meanwhile', async () => {
    const namespaces = { from: 'Selector', selector: { matchLabels: { mysql: 'yes' } } };
    const world = aCluster({ retained: true }, { accounts: { ...SHARED, namespaces } });
    assert.equal(await world.sweep(), 'locked orders');
    assert.equal(await world.sweep({ labels: { mysql: 'yes' } }), 'open orders');
    assert.deepEqual([world.conditions, world.events], [[], ['AccountLocked', 'AccountUnlocked']]);
  });

  it('keeps a schema of its namespace, but not a later one of that name', async () => {
    const world = aCluster({ retained: true }, { accounts: ALL });
    const claims = (owner) => [{ schema: 'orders', owner }];
    assert.equal(await world.sweep({ claims: claims('team/orders') }), 'open orders');
    assert.equal(await world.sweep({ claims: claims('other/orders') }), 'open');
  });

  it('keeps the grants that the first release gave, but not its namespace', async () => {
    const world = aCluster({ retained: true }, { accounts: ALL });
    assert.equal(await world.sweep({ defaultsVersion: 1 }), 'open orders');
    assert.deepEqual(world.conditions, UNENFORCED);
    assert.match(world.messages[0], /or an earlier release of the operator: /);
    assert.equal(await world.sweep({ spec: {} }), 'locked orders');
    assert.equal(await world.sweep({ spec: { accounts: SHARED } }), 'open orders');
    assert.equal(await world.sweep({ spec: { accounts: ALL } }), 'open');
  });

  it("has no limit in the cluster's own namespace", async () => {
    const owner = { name: `${namespace}/web`, uid: 'u1' };
    assert.equal(await aCluster({ retained: true, owner }).sweep({ spec: {} }), 'open orders');
  });

  it('is never unlocked if it is only a definer', async () => {
    const world = aCluster({ retained: true, locked: true });
    assert.equal(await world.sweep({ spec: {} }), 'locked');
    assert.equal(await world.sweep({ spec: { accounts: SHARED } }), 'locked');
  });
});

describe('an account whose MysqlUser disappears', () => {
  const aLiveOne = async (user = aUser()) => {
    const world = aCluster();
    assert.equal(await world.sweep({ users: [user] }), 'open orders');
    assert.deepEqual([world.conditions, world.events], [[], []]);
    return world;
  };

  it('is locked, and a namespace that comes back does not unlock it', async () => {
    const world = await aLiveOne();
    assert.equal(await world.sweep({ users: [] }), 'locked orders');
    assert.deepEqual(world.conditions, LOCKED);
    const other = await aLiveOne();
    assert.equal(await other.sweep({ users: [], spec: {} }), 'locked');
    assert.equal(await other.sweep({ spec: { accounts: ALL } }), 'locked');
  });

  it('stays open if its policy was Retain', async () => {
    const world = await aLiveOne(aUser({ spec: { reclaimPolicy: 'Retain' } }));
    assert.equal(await world.sweep({ users: [] }), 'open orders');
  });

  it('stays open while a new object of that name is about to take it over', async () => {
    const world = await aLiveOne();
    assert.equal(await world.sweep({ users: [aUser({ uid: 'u2' })] }), 'open orders');
    assert.equal(await world.sweep({ users: [] }), 'locked orders');
  });

  it('stays open if only the cache has lost the object, or has an old cluster', async () => {
    const world = await aLiveOne();
    assert.equal(await world.sweep({ cached: [] }), 'open orders');
    assert.equal(await world.sweep({ users: [], generation: 2 }), 'open orders');
  });

  it('stays open while the objects cannot be read', async () => {
    const world = await aLiveOne();
    const refusal = Object.assign(Object.create(ApiError.prototype), { code: 403 });
    assert.equal(await world.sweep({ users: [], refusal }), 'open orders');
    await world.sweep({ refusal: new Error('etcd is down') });
    assert.equal(await world.sweep(), 'open orders');
    assert.deepEqual(world.conditions, ['AccountsChecked=False CheckFailed']);
  });

  it('is left alone by a paused cluster and a standby', async () => {
    const sites = { role: 'Standby', active: 'east' };
    for (const change of [{ spec: { paused: true } }, { status: { sites } }])
      assert.equal(await (await aLiveOne()).sweep({ users: [], ...change }), 'open orders');
  });

  it('is only reported if that happened under a released operator', async () => {
    const world = aCluster();
    assert.equal(await world.sweep(), 'open orders');
    assert.deepEqual(world.conditions, UNCLAIMED);
    assert.equal(await world.sweep({ spec: {} }), 'locked');
  });
});

it('a stalled MysqlUser does not keep its access', async () => {
  const conditions = [{ type: 'Stalled', status: 'True', reason: 'InvalidSpec' }];
  const world = aCluster();
  assert.equal(await world.sweep({ users: [aUser({ status: { conditions } })] }), 'open orders');
  assert.equal(await world.sweep({ spec: {} }), 'locked');
});

describe('an account from elsewhere', () => {
  const note = { cluster: 'other', keep: false, suspendedUid: null };
  const restored = { owner: { name: 'team/web', uid: '' }, note };

  it('stays open at a promoted site that has neither its object nor its namespace', async () => {
    const sites = { self: 'west', active: 'west' };
    for (const world of [
      aCluster({ note }),
      aCluster({}, { sites }),
      aCluster(restored, { sites }),
    ]) {
      assert.equal(await world.sweep({ spec: { ...world.spec, accounts: {} } }), 'open orders');
      assert.deepEqual(world.conditions, UNENFORCED);
      assert.equal(await world.sweep({ spec: { ...world.spec, accounts: SHARED } }), 'open orders');
      assert.deepEqual(world.conditions, UNCLAIMED);
      assert.equal(await world.sweep({ spec: { ...world.spec, accounts: {} } }), 'locked');
    }
  });

  it('is locked in a restored cluster if its MysqlUser exists nowhere', async () => {
    assert.equal(await aCluster(restored).sweep(), 'locked orders');
    const heir = aUser({ name: 'new', uid: 'u2', spec: { user: 'web' } });
    assert.equal(await aCluster(restored).sweep({ users: [heir] }), 'open orders');
  });

  it('stays open in a copy, even when the original is deleted later', async () => {
    const world = aCluster(restored);
    const original = aUser({ spec: { clusterRef: { name: 'original', namespace } } });
    assert.equal(await world.sweep({ users: [original] }), 'open orders');
    assert.equal(await world.sweep({ users: [] }), 'open orders');
    assert.deepEqual(world.conditions, UNCLAIMED);
  });
});

describe('an account of a namespace that the operator does not manage', () => {
  for (const keep of [false, true])
    it(`is neither changed nor reported (keep: ${keep})`, async () => {
      const world = aCluster({ note: { cluster: uid, keep, suspendedUid: null } });
      const before = world.account;
      await world.sweep({ unmanaged: 'team' });
      assert.equal(world.account, before);
      assert.deepEqual(world.conditions, []);
    });
});

describe('binlog access', () => {
  const owner = { name: `${namespace}/web`, uid: 'u1' };
  const spec = { binlogAccess: true };
  const isKept = async (change, account = {}) => {
    const world = aCluster({ owner, binlog: true, ...account });
    await world.sweep(change);
    assert.equal(world.events.includes('GrantsRevoked'), !world.account.binlog);
    return world.account.binlog === true;
  };

  it("lasts while a MysqlUser in the cluster's namespace declares it", async () => {
    assert.equal(await isKept({ users: [aUser({ namespace, spec })] }), true);
    assert.equal(await isKept({ users: [aUser({ namespace, spec, uid: 'u2' })] }), true);
    assert.equal(await isKept({ users: [aUser({ namespace, spec })], cached: [] }), true);
  });

  it('ends otherwise, also on an account that stays open', async () => {
    assert.equal(await isKept({ users: [aUser({ namespace })] }), false);
    assert.equal(await isKept({ spec: { sites: {} } }), false);
    assert.equal(await isKept({}, { retained: true }), false);
    const original = aUser({ namespace, spec: { ...spec, clusterRef: { name: 'original' } } });
    assert.equal(await isKept({ users: [original] }), false);
    const tenant = { owner: { name: 'team/web', uid: 'u1' } };
    assert.equal(await isKept({ users: [aUser({ spec })] }, tenant), false);
  });
});
