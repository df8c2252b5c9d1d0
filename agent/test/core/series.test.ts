import assert from 'node:assert/strict';
import { test } from 'node:test';
import { neededSeries, otherSeriesAmong, whyNotSwitchTo } from '../../src/ha/core/series.ts';

const live = (series) => ({ series, live: true });
const down = (series) => ({ series, live: false });
const keys = (series, eligible) => eligible.map(otherSeriesAmong({ series }, eligible));

test('the older series is preferred until a newer primary has opened, and then the newer one', () => {
  const mixed = [live('8.4'), live('9.7')];
  assert.deepEqual(keys('8.4', mixed), [0, 1]);
  assert.deepEqual(keys(undefined, mixed), [0, 1]);
  assert.deepEqual(keys('9.7', mixed), [1, 0]);
});

test('a failover does not wait for the start of a member of the preferred series', () => {
  assert.deepEqual(keys('8.4', [down('8.4'), live('9.7')]), [0, 0]);
  assert.deepEqual(keys('8.4', [down('8.4'), down('9.7')]), [0, 1]);
});

test('a member with an older agent, which reports no series, is not passed over', () => {
  assert.deepEqual(keys('9.7', [live(undefined), live('9.7')]), [0, 0]);
});

test('a switchover goes to the newer series only on request, and when all other voters run it', () => {
  const seen = { cluster: '8.4', primary: '8.4', others: ['9.7', '9.7'], allowsNewer: true };
  assert.equal(whyNotSwitchTo('9.7', seen), null);
  assert.match(whyNotSwitchTo('9.7', { ...seen, allowsNewer: false }), /irreversible/);
  for (const third of ['8.4', undefined])
    assert.match(
      whyNotSwitchTo('9.7', { ...seen, others: ['9.7', third] }),
      /not all other voters/,
    );
  assert.equal(whyNotSwitchTo('8.4', { ...seen, allowsNewer: false }), null);
});

test('after the upgrade a switchover never returns to the older series', () => {
  const seen = { cluster: '9.7', primary: '9.7', others: ['8.4', '9.7'], allowsNewer: false };
  assert.match(whyNotSwitchTo('8.4', seen), /still runs MySQL 8\.4/);
  assert.equal(whyNotSwitchTo('9.7', { ...seen, primary: '8.4' }), null);
});

test('a member asks for the series of its donor, of its relay log, or of its data', () => {
  const member = { program: '8.4', data: '8.4', unelectedMs: 0 };
  assert.equal(neededSeries({ ...member, donor: '8.4' }), undefined);
  assert.equal(neededSeries({ ...member, donor: '9.7' }), '9.7');
  assert.equal(neededSeries({ ...member, unapplied: '9.7' }), '9.7');
  assert.equal(neededSeries({ ...member, data: '9.7', unelectedMs: 500 }), undefined);
  assert.equal(neededSeries({ ...member, data: '9.7', unelectedMs: 11_000 }), '9.7');
});
