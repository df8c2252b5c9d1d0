import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gtids } from '../../../lib/backup/test/archiver/an-archive.ts';
import { planPurge, replicatingMembers } from '../../src/ha/core/binlog-purge.ts';

const MIB = 1024 ** 2;
const HOUR = 3_600_000;
const ARCHIVE = { name: 'the archive', has: gtids('1') };

/** Files 1 to 4 of 100 MiB each, closed 4 to 1 hours ago, on 10 GiB. File n has GTID n. */
const plan = ({ retention = {}, consumers = [] as unknown[], freeMib = 5_000 }) =>
  planPurge({
    files: [1, 2, 3, 4].map((n) => ({
      bytes: 100 * MIB,
      closedAtMs: n * HOUR,
      gtids: gtids(`${n}`),
    })),
    totalBytes: 500 * MIB,
    nowMs: 5 * HOUR,
    space: { freeBytes: freeMib * MIB, totalBytes: 10_240 * MIB },
    retention,
    consumers,
  });

test('files are purged by age, by total size, and when free space is low', () => {
  assert.equal(plan({}).count, 0);
  assert.equal(plan({ retention: { maxAgeMs: 2.5 * HOUR } }).count, 2);
  assert.equal(plan({ retention: { maxBytes: 250 * MIB } }).count, 3);
  // Space is low below 5% of the volume, or 512 MiB, so two files must go.
  assert.equal(plan({ freeMib: 400 }).count, 2);
});

test('B5: what the archive or a member lacks is kept, beyond the limits too', () => {
  const consumers = [ARCHIVE, { name: 'demo-1', has: gtids('1-3') }];
  const byAge = plan({ retention: { maxAgeMs: 1 }, consumers });
  assert.deepEqual(byAge, { count: 1, deprived: [], keptFor: [] });
  const bySize = plan({ retention: { maxBytes: 1 }, consumers, freeMib: 400 });
  assert.deepEqual(bySize, { count: 1, deprived: [], keptFor: ['the archive'] });
});

test('purges as few needed files as possible from a nearly full disk, and reports it', () => {
  // The disk is at risk below 3% of the volume, or 307 MiB, so three files must go.
  assert.deepEqual(plan({ consumers: [ARCHIVE], freeMib: 50 }), {
    count: 3,
    deprived: ['the archive'],
    keptFor: ['the archive'],
  });
});

test('binlogs are kept for joining and leaving members, and not for one that has left', () => {
  const directory = ['a', 'joining', 'leaving', 'left', 'reader'].map((name) => ({ name }));
  const settings = { wanted: ['a', 'joining'], readers: [{ name: 'reader' }], directory };
  const members = replicatingMembers({ config: { voters: ['a', 'leaving'] }, settings });
  assert.deepEqual(members, ['a', 'leaving', 'joining', 'reader']);
});

test('files are kept for an external consumer beyond the limits, but not until space is low', () => {
  const consumers = [{ name: 'cdc', has: gtids('1'), isExternal: true }];
  const retention = { maxBytes: 1 };
  assert.deepEqual(plan({ retention, consumers }), { count: 1, deprived: [], keptFor: ['cdc'] });
  const short = plan({ retention, consumers, freeMib: 850 });
  assert.deepEqual(short, { count: 2, deprived: ['cdc'], keptFor: ['cdc'] });
});
