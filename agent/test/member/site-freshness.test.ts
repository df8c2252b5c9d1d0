import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SiteState } from '../../src/ha/member/site/state.ts';
import { gtids } from '../core/builders.ts';

function aMember(role = 'standby') {
  let nowMs = 0;
  const site = { role, diverged: null };
  const context = {
    config: { maxLagMs: 30_000, sites: { refusesStaleReads: true } },
    cluster: { state: { site } },
    clock: { monotonicMs: () => nowMs, unixMs: () => nowMs },
  };
  const otherSite = new SiteState(context);
  /** @param peer the status that the other site reports meanwhile, or null if it is unreachable */
  const isStaleAfter = (seconds, applied, peer) => {
    for (let second = 0; second < seconds; second += 1) {
      nowMs += 1_000;
      if (peer !== null) otherSite.recordStatus(peer);
      otherSite.measureLag(gtids(applied));
    }
    return otherSite.isTooFarBehind();
  };
  return { site, sites: context.config.sites, isStaleAfter };
}

const active = (executed) => ({ role: 'active', executed: gtids(executed).toString() });

test('a standby serves reads only while it is known to be within maxLag', () => {
  const { isStaleAfter } = aMember();
  assert.equal(isStaleAfter(1, '1:1-5', null), true, 'after a restart');
  assert.equal(isStaleAfter(60, '1:1-5', active('1:1-5')), false, 'nobody writes');
  assert.equal(isStaleAfter(29, '1:1-5', active('1:1-9')), false);
  assert.equal(isStaleAfter(2, '1:1-8', active('1:1-9')), true);
  assert.equal(isStaleAfter(1, '1:1-9', active('1:1-12')), false, 'it has caught up');
  assert.equal(isStaleAfter(31, '1:1-12', null), true, 'the link is down');
});

test('a diverged site serves no reads, unless the spec allows stale reads', () => {
  const { site, sites, isStaleAfter } = aMember();
  site.diverged = 'some';
  assert.equal(isStaleAfter(1, '1:1-9', active('1:1-5')), true);
  delete sites.refusesStaleReads;
  assert.equal(isStaleAfter(60, '1:1-9', null), false);
});

test('the active site needs no link, and keeps its reads through a switch', () => {
  const { site, isStaleAfter } = aMember('active');
  assert.equal(isStaleAfter(60, '1:1-5', null), false);
  isStaleAfter(1, '1:1-5', { role: 'standby', executed: null });
  site.role = 'standby';
  assert.equal(isStaleAfter(5, '1:1-5', null), false);
  assert.equal(isStaleAfter(30, '1:1-5', null), true);
});
