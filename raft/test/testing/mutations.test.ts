import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { PLANTED_BUGS } from '@radondb/raft/core';
import { hunt } from './mutations/hunt.ts';

const SEEDS_FOR_A_BUG = 800;

/** The seed that is known to find each bug is tried first. `npm run mutations` prints them. */
const PINNED = {
  'vote-not-persisted': 12,
  'commit-previous-term-by-count': 1,
  'truncate-on-stale-append': 1,
  'commit-past-verified': 4,
  'vote-cleared-on-step-down': 12,
  'change-without-own-term': 20,
  'vote-ignores-log': 3,
  'acknowledge-before-persist': 1,
  'change-before-durable-commit': 8,
  'read-without-quorum': 33,
  'read-before-own-commit': 32,
  'pre-vote-erases-vote': 12,
  'pre-vote-counts-as-vote': 2,
  'campaign-with-unapplied-change': 6,
  'leader-counts-unpersisted': 4,
  'joint-counts-one-half': 10,
  'joint-never-left': 1,
  'late-acknowledgement-of-replaced-entries': 203,
  'snapshot-keeps-old-membership': 272,
  'truncation-forgotten-on-disk': 117,
  'snapshot-forgotten-on-loss': 269,
  'window-never-freed': 1,
  'previous-term-unchecked': 31,
  'probe-never-resumed': 1,
  'failed-write-counts': 3,
  'wiped-disk-votes': 6,
};

describe('the simulator finds a planted bug', () => {
  for (const bug of PLANTED_BUGS) {
    it(`${bug}, within ${SEEDS_FOR_A_BUG} seeds`, (t) => {
      const { seed, rule } = hunt(bug, SEEDS_FOR_A_BUG, PINNED[bug]);
      assert.ok(seed !== null, `${bug} was not found`);
      t.diagnostic(`seed ${seed}: ${rule}`);
    });
  }
});
