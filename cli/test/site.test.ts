/** What `site switch`, `promote` and `discard` write, against API servers that act at once. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { discardSite, promoteSite } from '../src/sites/promote.ts';
import { switchSites } from '../src/sites/switch.ts';
import { silentTerminal } from './run-cli.ts';

const WAIT = { terminal: silentTerminal(), waitMs: 1_000 };

function aSite(self, spec = {}, status = {}) {
  const peer = { name: self === 'east' ? 'west' : 'east' };
  const sites = { self, peer, active: 'east', term: 4, ...spec };
  const statusOf = ({ active, term }, more) => ({
    conditions: [{ type: 'Available', status: active === self ? 'True' : 'False' }],
    members: [{ name: 'shop-0', state: active === self ? 'primary' : 'following' }],
    sites: {
      role: active === self ? 'Active' : 'Standby',
      lead: 'shop-0',
      active,
      term,
      link: 'Up',
      via: 'link',
      ...more,
    },
  });
  const cluster = {
    metadata: { name: 'shop' },
    spec: { sites },
    status: statusOf({ active: 'east', term: 4, ...status }, status),
  };
  const patches = [];
  const client = {
    list: async () => ({ items: [] }),
    patch: async (_resource, _name, { value }) => void patches.push(value.spec.sites),
    get: async () => ({ ...cluster, status: statusOf({ ...sites, ...patches.at(-1) }) }),
  };
  return { access: { client, namespace: 'shop', call: {} }, cluster, sites, patches };
}

const change = (fields) => ({ token: null, force: null, discard: null, ...fields });

test('a switch gives both sites the next term and removes earlier requests', async () => {
  const both = [aSite('east'), aSite('west')];
  await switchSites(both, { to: 'west', ...WAIT });
  for (const { patches } of both) assert.deepEqual(patches, [change({ active: 'west', term: 5 })]);
});

test('a switch returns when the former active site replicates, so the next command is not refused', async () => {
  const [east, west] = [aSite('east'), aSite('west')];
  const { get } = east.access.client;
  const stages = [
    ['following', undefined],
    ['following', undefined],
    ['catching-up', 'link'],
    ['following', 'link'],
  ];
  east.access.client.get = async () => {
    const cluster = await get();
    [cluster.status.members[0].state, cluster.status.sites.via] = stages.shift();
    return cluster;
  };
  await switchSites([east, west], { to: 'west', ...WAIT, waitMs: 60_000 });
  assert.deepEqual(stages, []);
});

test('a switch succeeds although the former active site does not replicate', async () => {
  const [east, west] = [aSite('east'), aSite('west')];
  const { cluster } = aSite('east', {}, { active: 'west', term: 5, link: 'Down', via: undefined });
  east.access.client.get = async () => cluster;
  assert.match(await switchSites([east, west], { to: 'west', ...WAIT }), /west accepts writes/);
});

test('a switch that waits prints the reason of the active site', async () => {
  const [east, west] = [aSite('east'), aSite('west')];
  const message = 'Switching to site west: a majority of the standby has not caught up.';
  east.cluster.status.conditions.push({
    type: 'SiteSwitching',
    reason: 'WaitingForStandby',
    message,
  });
  west.cluster.status.conditions = [];
  for (const { access, cluster } of [east, west]) access.client.get = async () => cluster;
  const said = [];
  const terminal = { ...WAIT.terminal, err: (text) => said.push(text) };
  await assert.rejects(
    switchSites([east, west], { to: 'west', terminal, waitMs: 5_500 }),
    /not done after/,
  );
  assert.deepEqual(said, [`east: ${message}\n`]);
});

test('a switch that only one site has received is completed in its term', async () => {
  const [east, west] = [aSite('east'), aSite('west', { active: 'west', term: 5 })];
  await switchSites([east, west], { to: 'west', ...WAIT });
  assert.deepEqual([east.patches, west.patches], [[change({ active: 'west', term: 5 })], []]);
});

test('a switch to the active site, to an unknown one or over a broken link changes nothing', async () => {
  const both = [aSite('east'), aSite('west', {}, { link: 'Down' })];
  assert.match(await switchSites(both, { to: 'east', ...WAIT }), /already the active site/);
  await assert.rejects(switchSites(both, { to: 'north', ...WAIT }), /must be east or west/);
  await assert.rejects(switchSites(both, { to: 'west', ...WAIT }), /its link is down/);
  assert.deepEqual(
    both.flatMap(({ patches }) => patches),
    [],
  );
});

test('a promotion needs consent, and exceeds every term that it has heard of', async () => {
  const west = aSite('west', {}, { peer: { role: 'Active', term: 6 } });
  await assert.rejects(
    promoteSite(west, { ...WAIT, acceptDataLoss: false }),
    /east keeps accepting/,
  );
  await promoteSite(west, { ...WAIT, acceptDataLoss: true });
  assert.deepEqual(west.patches, [change({ active: 'west', term: 7, force: { term: 7 } })]);
});

test('only a diverged site is discarded, in the term of the promotion', async () => {
  const consent = { ...WAIT, acceptDataLoss: true };
  await assert.rejects(discardSite(aSite('west'), consent), /has not diverged/);
  const east = aSite('east', {}, { active: 'west', term: 5, diverged: { transactions: 2 } });
  await discardSite(east, consent);
  assert.deepEqual(east.patches, [change({ active: 'west', term: 5, discard: { term: 5 } })]);
});

test('a switch to a newer MySQL series warns and asks before anything is changed', async () => {
  const attempt = async (series, confirm) => {
    const both = [aSite('east'), aSite('west')];
    for (const [at, { cluster }] of both.entries()) cluster.status.mysqlVersion = series[at];
    let said = '';
    const terminal = { ...WAIT.terminal, err: (text) => (said += text) };
    const request = { to: 'west', ...WAIT, terminal, confirm };
    const result = await switchSites(both, request).catch((error) => error.message);
    return { said, result, patches: both.flatMap(({ patches }) => patches).length };
  };
  const no = () => Promise.reject(new Error('declined'));
  const declined = await attempt(['8.4', '9.7'], no);
  assert.match(declined.said, /west runs MySQL 9\.7 and east runs 8\.4.*no way back/);
  assert.deepEqual([declined.result, declined.patches], ['declined', 0]);
  assert.equal((await attempt(['8.4', '9.7'], async () => {})).patches, 2);
  const same = await attempt(['9.7', '9.7'], no);
  assert.deepEqual([/no way back/.test(same.said), same.patches], [false, 2]);
});

test('a promotion says what it could not apply from the archive, or that this is unknown', async () => {
  for (const [archive, expected] of [
    [
      { transactions: 2, gtids: 'u:1-2', error: 'No key' },
      /applied: 2 transactions: u:1-2\ncause: No key/,
    ],
    [{ error: 'No answer' }, /applied: an unknown number of transactions\ncause: No answer/],
    [{ transactions: 0, gtids: '' }, /unknown\)\nIn spec.sites/],
  ]) {
    const west = aSite('west');
    const loss = { term: 5, gtids: '', transactions: 0, exact: false, archive };
    const { cluster } = aSite('west', {}, { active: 'west', term: 5, loss });
    west.access.client.get = async () => ({ ...cluster, spec: { ...cluster.spec, backup: {} } });
    assert.match((await promoteSite(west, { ...WAIT, acceptDataLoss: true })).join('\n'), expected);
  }
});
