import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { choosePrimary } from '../../src/ha/core/choose.ts';
import { applyEntry, EMPTY_CLUSTER } from '../../src/ha/core/cluster-log.ts';
import { decodeState, encodeEntry, encodeState } from '../../src/ha/core/entry-codec.ts';
import { upstreamOf } from '../../src/ha/core/site.ts';
import { siteFinding } from '../../src/ha/core/site-findings.ts';
import { foundingSite, nextSiteStep } from '../../src/ha/core/site-step.ts';

const [U, V] = ['a', 'b'].map((it) => `${it.repeat(8)}-0000-4000-8000-000000000000`);
const WEST = { self: 'west', peer: 'east', role: 'standby', term: 0, dataTerm: 0, sinceMs: 5 };
const WRITER = { clusterId: 'east-id', term: 4, epoch: 1, uuid: U, base: `${U}:1` };
const FOUND = { kind: 'found', clusterId: 'west-id', voters: ['a', 'b', 'c'] };
const TOKEN = { term: 5, to: 'west-id', gtids: `${U}:1-9` };

function apply(state, entry) {
  const result = applyEntry(state, entry);
  assert.ok(result.applied, result.reason);
  return result.state;
}

const revoke = (state, site) => ({ kind: 'revoke', epoch: state.epoch + 1, planned: null, site });

function opened(before, change, base) {
  const { epoch } = revoke(before, change);
  const elect = { kind: 'elect', epoch, primary: 'a', uuid: V, base };
  const open = { kind: 'open', epoch, barrier: '', steps: [] };
  return [revoke(before, change), elect, open].reduce(apply, before);
}

const unseeded = apply(EMPTY_CLUSTER, { ...FOUND, site: WEST });
const standby = opened(unseeded, { kind: 'follow', writer: WRITER }, '');
const wanted = (more) => ({
  self: 'west',
  peer: { name: 'east' },
  active: 'east',
  term: 4,
  ...more,
});
const east = (more) => ({
  name: 'east',
  role: 'active',
  term: 4,
  sinceMs: 1,
  writer: null,
  ...more,
});

function decide(state, spec, { peer = null, token = null } = {}) {
  const view = { state, wanted: wanted(spec), peer, token, isLinkUp: peer !== null };
  const step = nextSiteStep(view);
  return [step.change?.kind ?? step.note?.kind ?? step.do, siteFinding(view)?.reason];
}

test('a standby does not clone a site whose data it could not open', () => {
  const stepAt = (state, theirs) => {
    const peer = east({ writer: { ...WRITER, epoch: 2 }, fixedSettings: theirs });
    const view = { state, wanted: wanted(), token: null, peer, isLinkUp: true, fixedSettings: 'a' };
    return [nextSiteStep(view).do, siteFinding(view)?.reason];
  };
  assert.deepEqual(stepAt(unseeded, 'b'), ['rest', 'SettingsIncompatible']);
  for (const theirs of ['a', undefined])
    assert.deepEqual(stepAt(unseeded, theirs), ['revoke', 'Seeding']);
  assert.deepEqual(stepAt(standby, 'b'), ['revoke', undefined]);
});

test('only entries and snapshots with a site have format 2', () => {
  const version = (bytes) => JSON.parse(Buffer.from(bytes).toString()).v;
  assert.equal(version(encodeEntry(FOUND)), 1);
  assert.equal(version(encodeEntry({ ...FOUND, site: WEST })), 2);
  const plain = opened(apply(EMPTY_CLUSTER, FOUND), undefined, '');
  assert.equal(version(encodeState(plain)), 1);
  assert.doesNotMatch(Buffer.from(encodeState(plain)).toString(), /site|writer/);
  assert.equal(version(encodeState(standby)), 2);
  assert.deepEqual(decodeState(encodeState(standby)).site, standby.site);
});

test('D4: a promoted site waits for a member that holds the floor', () => {
  const state = apply(standby, revoke(standby, { kind: 'take-over', token: TOKEN }));
  const choose = (...lengths) =>
    choosePrimary(
      state,
      lengths.map((length, index) => {
        const content = parseGtidSet(`${U}:1-${length}`);
        const able = { uuid: V, whole: false, candidate: true, live: true, priority: 0 };
        return { member: 'abc'[index], content, executed: content, purged: content, ...able };
      }),
    );
  assert.equal(choose(8, 7).reason, 'NoDataQuorum');
  assert.equal(choose(8, 7, 9).member, 'c');
});

test('D5: a token for another cluster or an earlier term promotes nobody', () => {
  const spec = { active: 'west', term: 5, token: 'text' };
  assert.equal(decide(standby, spec, { token: TOKEN })[0], 'take-over');
  for (const token of [null, { ...TOKEN, to: 'other' }, { ...TOKEN, term: 4 }]) {
    assert.deepEqual(decide(standby, spec, { token }), ['rest', 'InvalidToken']);
    if (token)
      assert.ok(!applyEntry(standby, revoke(standby, { kind: 'take-over', token })).applied);
  }
  assert.equal(decide(standby, spec, { token: TOKEN, peer: east({ term: 6 }) })[0], 'rest');
});

test('a spec alone promotes nobody, and force needs data and its own term', () => {
  const spec = { active: 'west', term: 5 };
  assert.deepEqual(decide(standby, spec), ['rest', 'WaitingForActiveSite']);
  assert.deepEqual(decide(standby, { ...spec, forceTerm: 4 }), ['rest', 'WaitingForActiveSite']);
  assert.deepEqual(decide(unseeded, { ...spec, forceTerm: 5 }), ['rest', 'NotSeeded']);
  assert.equal(decide(standby, { ...spec, forceTerm: 5 })[0], 'force');
});

test('reverting the spec to an earlier term changes no role', () => {
  const active = opened(standby, { kind: 'take-over', token: TOKEN }, TOKEN.gtids);
  assert.deepEqual(decide(active, {}), ['rest', 'StaleTerm']);
});

test('a standby advises its own promotion if the active site is back in an earlier term', () => {
  const view = { state: standby, wanted: wanted(), peer: east({ term: 1 }), isLinkUp: true };
  const { reason, message } = siteFinding({ ...view, token: null });
  assert.equal(reason, 'StaleTerm');
  assert.match(message, /If east was re-created without its data, promote this site/);
});

test('D6: a source that is re-created is not followed, even with a leftover discard', () => {
  const empty = { ...WRITER, clusterId: 'new', uuid: V, base: `${V}:1` };
  const diverged = opened(standby, { kind: 'follow', writer: empty }, `${U}:1-9`);
  assert.equal(diverged.site.diverged, `${U}:1-9`);
  assert.equal(upstreamOf(diverged), null);
  assert.deepEqual(decide(diverged, { discardTerm: 4 }), ['rest', 'Diverged']);
  const raised = opened(diverged, { kind: 'follow', writer: { ...empty, term: 5 } }, `${U}:1-3`);
  assert.equal(raised.site.diverged, `${U}:1-9`);
  assert.equal(decide(raised, { term: 5, discardTerm: 5 })[0], 'discard');
});

test('a divergence that the log shows can be discarded although no lead can be elected', () => {
  const writer = { ...WRITER, clusterId: 'new', term: 5, uuid: V, base: `${V}:1` };
  const leaderless = apply(standby, revoke(standby, { kind: 'follow', writer }));
  assert.deepEqual(decide(leaderless, { term: 5, discardTerm: 5 }), ['discard', 'Diverged']);
});

test('D7: of two sites that are active in one term, the later one fences itself', () => {
  const active = apply(EMPTY_CLUSTER, { ...FOUND, site: { ...WEST, role: 'active', term: 4 } });
  const spec = { active: 'west' };
  assert.deepEqual(decide(active, spec, { peer: east() }), ['fence', 'BothActive']);
  assert.deepEqual(decide(active, spec, { peer: east({ sinceMs: 9 }) }), ['rest', 'BothActive']);
  assert.deepEqual(decide(active, spec, { peer: east({ name: 'north' }) }), ['rest', 'WrongPeer']);
});

test('a running cluster becomes the active site, but never a standby', () => {
  const running = apply(EMPTY_CLUSTER, FOUND);
  assert.deepEqual(decide(running, { active: 'west' }), ['pair', undefined]);
  assert.deepEqual(decide(running, {}), ['rest', 'NotAStandby']);
});

test('neither a new cluster nor a recovery takes the active role from the other site', () => {
  const role = (spec, peer, recovered = null) => {
    const site = foundingSite({ wanted: spec && wanted(spec), peer, recovered, nowMs: 1 });
    return site.role ?? site;
  };
  const spec = { active: 'west' };
  assert.equal(role(spec, east()), 'standby');
  assert.equal(role(spec, east({ role: 'standby', hasData: true })), 'standby');
  assert.equal(role(spec, east({ role: 'standby', hasData: false })), 'active');
  assert.equal(role(spec, null), 'wait');
  assert.equal(role({ ...spec, term: 1 }, null), 'active');
  const waits = { ...spec, term: 1, waitForPeer: true };
  assert.equal(role(waits, null), 'wait');
  assert.equal(role(waits, east({ role: 'standby', hasData: false })), 'active');
  assert.equal(role({ ...waits, active: 'east' }, null), 'standby');
  assert.equal(role(waits, null, { site: { ...WEST, term: 1, role: 'active' } }), 'active');
  const disk = (saved) => ({ site: { ...WEST, term: 4, role: saved } });
  assert.equal(role(spec, null, disk('standby')), 'standby');
  assert.equal(role(null, null, disk('standby')), 'standby');
  assert.equal(role(spec, null, disk('active')), 'active');
  assert.equal(role({ term: 5 }, null, disk('active')), 'standby');
});

test('the stale status of a lost site does not block pairing with a new standby', () => {
  const state = apply(EMPTY_CLUSTER, { ...FOUND, site: { ...WEST, role: 'active', term: 4 } });
  const spec = wanted({ active: 'west', peer: { name: 'north' } });
  assert.equal(siteFinding({ state, wanted: spec, peer: east(), isLinkUp: false }), null);
});

test('the loss includes what only the archive has, less what was applied', () => {
  const lossWith = (gtids) => {
    const heard = { gtids: `${U}:1-3`, atMs: 0 };
    const force = { kind: 'force', term: 5, heard, archive: { gtids, error: null } };
    const { loss } = opened(standby, force, `${U}:1-5`).site;
    return [loss.gtids, loss.archive.gtids];
  };
  assert.deepEqual(lossWith(`${U}:4-9`), [`${U}:6-9`, `${U}:6-9`]);
  assert.deepEqual(lossWith(`${U}:4-5`), ['', '']);
  assert.deepEqual(lossWith(null), ['', null]);
});

test('a forced promotion that has no lead says so, and does not ask for force again', () => {
  const promoted = apply(standby, revoke(standby, { kind: 'force', term: 5, heard: null }));
  const state = apply(promoted, revoke(promoted, { kind: 'fence', term: 6 }));
  const spec = wanted({ active: 'west', term: 7, forceTerm: 7 });
  assert.match(siteFinding({ state, wanted: spec, peer: null }).message, /waits for a lead/);
});

test('a site that was fenced during its promotion is promoted again without a lead', () => {
  const promoted = apply(standby, revoke(standby, { kind: 'force', term: 5, heard: null }));
  const elect = { kind: 'elect', epoch: promoted.epoch, primary: 'a', uuid: V, base: `${U}:1-9` };
  const fenced = [elect, revoke(promoted, { kind: 'fence', term: 6 })].reduce(apply, promoted);
  const spec = wanted({ active: 'west', term: 7, forceTerm: 7 });
  const needsNoLead = (state, peer = null) =>
    nextSiteStep({ state, wanted: spec, token: null, peer, isLinkUp: peer !== null }).withoutLead;
  assert.equal(needsNoLead(fenced), true);
  assert.equal(needsNoLead(fenced, east({ writer: WRITER })), false);
  assert.equal(needsNoLead(standby), false);

  const content = parseGtidSet(`${U}:1-9,${V}:1`);
  const able = { uuid: V, candidate: true, live: true, priority: 0 };
  const promises = ['a', 'b'].map((member) => {
    return { member, content, executed: content, purged: content, ...able };
  });
  const forced = apply(fenced, revoke(fenced, { kind: 'force', term: 7, heard: null }));
  assert.equal(String(choosePrimary(forced, promises).base), String(content));
});

test('the member that is seeding stays the lead when the other site has a new primary', () => {
  const follow = (state, epoch) =>
    apply(state, revoke(state, { kind: 'follow', writer: { ...WRITER, epoch } }));
  const first = follow(unseeded, 1);
  const seeding = apply(first, {
    kind: 'elect',
    epoch: first.epoch,
    primary: 'b',
    uuid: '',
    base: '',
  });
  const content = parseGtidSet('');
  const promises = ['a', 'b', 'c'].map((member) => ({
    ...{ member, content, executed: content, purged: content, uuid: '', candidate: true },
    priority: member === 'b' ? -1 : 0,
  }));
  assert.equal(choosePrimary(follow(seeding, 2), promises).member, 'b');
  // After a failure of its own, another member tries.
  assert.equal(choosePrimary(apply(seeding, revoke(seeding)), promises).member, 'a');
});

test('so does a lead that is replacing its data, unless another member has more', () => {
  const follow = revoke(standby, { kind: 'follow', writer: { ...WRITER, epoch: 2 } });
  const lead = (ofB) => {
    const promises = Object.entries({ a: '1-5', b: ofB, c: '1-5' }).map(([member, numbers]) => {
      const content = parseGtidSet(`${U}:${numbers}`);
      const held = { content, executed: content, purged: content };
      return { member, ...held, uuid: V, candidate: true, priority: member === 'a' ? -1 : 0 };
    });
    return choosePrimary(apply(standby, follow), promises).member;
  };
  assert.deepEqual(['1-5', '1-6'].map(lead), ['a', 'b']);
});
