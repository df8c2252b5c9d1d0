import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import {
  problemOfChannel,
  problemOfHistory,
} from '../../src/features/migration/source/problems.ts';
import { applyEntry, EMPTY_CLUSTER } from '../../src/ha/core/cluster-log.ts';
import { decodeState, encodeState } from '../../src/ha/core/entry-codec.ts';
import { isCurrent, MIGRATING, whyNotFinal } from '../../src/ha/core/migration.ts';

const UUID = '00000000-0000-4000-8000-000000000001';
const gtids = (numbers: string) => parseGtidSet(numbers === '' ? '' : `${UUID}:${numbers}`);
const aSource = (change = {}) => ({
  uuid: UUID,
  startedAt: 100,
  executed: gtids('1-9'),
  purged: gtids(''),
  owned: gtids(''),
  readOnly: true,
  superReadOnly: true,
  replicates: false,
  isDurable: true,
  filtersBinlog: false,
  ...change,
});
const verifiedAs = (equal: boolean) => ({ result: { request: 'a', equal }, sourceStartedAt: 100 });

test('a cutover needs the same read-only source before and after, and exactly its transactions', () => {
  const why = (after, more = {}) =>
    whyNotFinal({
      ...{ before: aSource(), after: aSource(after) },
      ...{ held: gtids('1-9'), heartbeats: gtids(''), ...more },
    });
  assert.equal(why({ startedAt: 101 }), null);
  assert.equal(why({ superReadOnly: false }, { acceptReadOnly: true }), null);
  assert.match(why({ superReadOnly: false }), /administrators can still write/);
  assert.match(why({ readOnly: false }, { acceptReadOnly: true }), /still accepts writes/);
  assert.match(why({ replicates: true }), /is a replica/);
  assert.match(why({ owned: gtids('10') }), /still committing/);
  assert.match(why({ executed: gtids('1-10') }), /still executes/);
  assert.match(why({ startedAt: 200 }), /restarted or failed over/);
  assert.match(why({ uuid: 'other' }), /restarted or failed over/);
  assert.match(why({}, { held: gtids('1-10') }), /this cluster has/);

  const beating = { executed: gtids('1-11'), owned: gtids('12') };
  assert.equal(why(beating, { held: gtids('1-10'), heartbeats: gtids('10-12') }), null);
  assert.match(why(beating, { heartbeats: gtids('10:12') }), /still executes/);
  assert.match(why(beating, { heartbeats: gtids('10-11') }), /still committing/);
  assert.match(why(beating, { held: gtids('1-8'), heartbeats: gtids('9-12') }), /this cluster has/);
});

test('a verification ends with another request, or when a source that is not durable restarts', () => {
  const verified = verifiedAs(true);
  assert.ok(isCurrent(verified, '', aSource({ startedAt: 200 })));
  assert.ok(isCurrent(verified, 'a', aSource({ isDurable: false })));
  assert.ok(!isCurrent(verified, 'b', aSource()));
  assert.ok(!isCurrent(verified, 'a', aSource({ startedAt: 200, isDurable: false })));
});

test('a transaction that the source is still committing does not count as divergence', () => {
  const reason = (source, held) =>
    problemOfHistory(aSource(source), gtids(held), gtids(held))?.reason;
  assert.equal(reason({ owned: gtids('10') }, '1-10'), undefined);
  assert.equal(reason({}, '1-10'), 'SourceDiverged');
  assert.equal(reason({ purged: gtids('1-5') }, '1-5'), undefined);
  assert.equal(reason({ purged: gtids('1-6') }, '1-5'), 'SourceBinlogPurged');
});

test('the log cuts over only after equal rows, and then forgets the site and the accounts', () => {
  let state = EMPTY_CLUSTER;
  const apply = (entry): boolean => {
    const result = applyEntry(state, { atMs: 5, noticedAtMs: 5, planned: null, ...entry });
    state = decodeState(encodeState(result.state));
    return result.applied;
  };
  const open = (epoch: number, base: string): void => {
    assert.ok(apply({ kind: 'elect', epoch, primary: 'a', uuid: 'u', base }));
    assert.ok(apply({ kind: 'open', epoch, barrier: '', steps: [] }));
  };
  const verify = (epoch: number, equal: boolean) =>
    apply({ kind: 'site', site: { kind: 'verified', epoch, verified: verifiedAs(equal) } });
  const final = `${UUID}:1-9`;
  const cutOver = () =>
    apply({
      kind: 'revoke',
      epoch: 2,
      site: { kind: 'cut-over', gtids: final, accountStatements: ['HASH'] },
    });
  apply({ kind: 'found', clusterId: 'c', voters: ['a'], site: MIGRATING });
  apply({ kind: 'revoke', epoch: 1 });
  open(1, '');
  assert.ok(!cutOver());
  assert.ok(!verify(0, true));
  assert.ok(verify(1, false) && !cutOver());
  assert.ok(!apply({ kind: 'revoke', epoch: 2, site: { kind: 'force', term: 9, heard: null } }));
  assert.ok(verify(1, true) && cutOver());
  open(2, final);
  assert.equal(state.site, undefined);
  assert.equal(state.migrated.gtids, final);
  assert.doesNotMatch(JSON.stringify(state), /HASH/);
});

test('a handshake timeout on the source is reported with its usual cause', () => {
  const messageOf = (receiverError) =>
    problemOfChannel({ applierError: null, receiverError }).message;
  const late =
    "2013: Lost connection to MySQL server at 'waiting for initial communication packet'";
  assert.match(messageOf(late), /reverse DNS.*skip_name_resolve/);
  assert.doesNotMatch(messageOf('1045: Access denied'), /DNS/);
});

test("ends MySQL's message with one full stop", () => {
  for (const error of ['2003: 1 seconds between attempts.', '2003: 1 seconds between attempts'])
    for (const applierError of [error, null])
      assert.match(
        problemOfChannel({ applierError, receiverError: error })!.message,
        /attempts\. [A-Z]/,
      );
});
