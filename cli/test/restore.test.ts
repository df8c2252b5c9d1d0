import assert from 'node:assert/strict';
import { it } from 'node:test';
import { formatTimeUs, parseTimeUs } from '@radondb/api';
import * as fc from 'fast-check';
import { parseGtid, parseTime } from '../src/restore/options.ts';
import { fakeApi } from './fake-api.ts';
import { runCli } from './run-cli.ts';

it('reads a time as MySQL, date and RFC 3339 write it', () => {
  for (const text of [
    '2026-03-14T09:30:00Z',
    ' 2026-03-14 09:30:00 UTC',
    '2026-03-14 10:30:00+01:00',
    '2026-03-14 10:30:00 +0100',
    '2026-03-14t04:30:00,000000999-05:00',
  ])
    assert.equal(parseTimeUs(parseTime(text)), Date.UTC(2026, 2, 14, 9, 30) * 1_000, text);
});

it('refuses a time without a zone, one that does not exist, and a set of GTIDs', () => {
  for (const text of [
    '2026-03-14 09:30:00',
    '2026-03-14',
    '2026-02-30T00:00:00Z',
    '2026-13-01T25:00:00Z',
    '',
  ])
    assert.throws(() => parseTime(text), /with a time zone/, text);
  assert.throws(() => parseGtid('3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5'), /single GTID/);
});

it('reads back every commit time to the microsecond', async () => {
  const roundTrip = (unixUs) => parseTimeUs(parseTime(formatTimeUs(unixUs))) === unixUs;
  await fc.assert(fc.property(fc.integer({ min: 0, max: 2 ** 52 }), roundTrip), { seed: 1 });
});

for (const flag of ['--delete-undo-copy', '--confirm'])
  it(`${flag} makes a restore final, and cannot be combined with --undo`, async (t) => {
    const conditions = [
      { type: 'Reconciling', status: 'False' },
      { type: 'Ready', status: 'True', message: 'done' },
    ];
    const restore = {
      apiVersion: 'radondb.com/v1',
      kind: 'Restore',
      metadata: { name: 'r', uid: 'u', generation: 1, resourceVersion: '1' },
      spec: { clusterRef: { name: 'demo' } },
      status: { observedGeneration: 1, conditions },
    };
    const patches = [];
    const kubeconfig = await fakeApi(t, ({ method, url, body }) => {
      if (method === 'PATCH') patches.push(JSON.parse(body));
      return [
        200,
        url.pathname.endsWith('/restores')
          ? { metadata: { resourceVersion: '1' }, items: [restore] }
          : restore,
      ];
    });
    const args = ['restore', 'demo', flag, '--yes', '--kubeconfig', kubeconfig];
    assert.equal((await runCli([...args, '--undo'])).code, 2);
    const { code, err } = await runCli(args);
    assert.equal(code, 0, err);
    assert.deepEqual(patches, [{ spec: { outcome: 'Confirm' } }]);
  });
