import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyEntry, EMPTY_CLUSTER } from '../../src/ha/core/cluster-log.ts';
import { createContext } from '../../src/ha/member/create-context.ts';
import { SiteManager } from '../../src/ha/member/site/manager.ts';

const WEST = { self: 'west', peer: 'east', role: 'standby', term: 0, dataTerm: 0, sinceMs: 0 };

test('a member promotes a site that was fenced during its promotion, without a lead', async () => {
  const done = new AbortController();
  const cluster = {
    state: EMPTY_CLUSTER,
    caughtUp: true,
    subscribe() {},
    async propose(entry) {
      const result = applyEntry(cluster.state, entry);
      cluster.state = result.state;
      if (entry.site?.term === 4) done.abort();
      return result;
    },
  };
  const revoke = (epoch, site) => ({ kind: 'revoke', epoch, planned: null, site });
  const elect = (epoch) => ({ kind: 'elect', epoch, primary: 'a', uuid: 'u', base: '' });
  for (const entry of [
    { kind: 'found', clusterId: 'c', voters: ['a', 'b', 'c'], site: WEST },
    revoke(1, { kind: 'follow', writer: { term: 1, uuid: '*', base: '' } }),
    elect(1),
    { kind: 'open', epoch: 1, barrier: '', steps: [] },
    revoke(2, { kind: 'force', term: 2, heard: null }),
    elect(2),
    revoke(3, { kind: 'fence', term: 3 }),
  ])
    assert.ok((await cluster.propose(entry)).applied);
  const sites = { self: 'west', peer: { name: 'east' }, active: 'west', term: 4, forceTerm: 4 };
  const context = {
    cluster,
    config: { member: 'b', sites },
    file: { record: {} },
    server: { state: 'down', onKill() {} },
    clock: { unixMs: () => 0, monotonicMs: () => 0 },
    log: { debug() {}, info() {}, warn() {} },
  };
  const timer = setTimeout(() => done.abort(), 5_000);
  await new SiteManager(createContext(context), {})
    .run(done.signal)
    .finally(() => clearTimeout(timer));
  assert.deepEqual([cluster.state.site.role, cluster.state.site.term], ['active', 4]);
});
