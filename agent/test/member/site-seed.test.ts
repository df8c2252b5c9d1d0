import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { Copy } from '../../src/ha/member/repair/copy.ts';
import { whyDistrustDonor } from '../../src/ha/member/repair/copy-checks.ts';
import { RepairRequests } from '../../src/ha/member/repair/requests.ts';
import { requireSettled, seedSources } from '../../src/ha/member/repair/site-seed.ts';

const [U, V] = ['a', 'b'].map((it) => `${it.repeat(8)}-0000-4000-8000-000000000000`);
const WRITER = { clusterId: 'east-id', term: 1, epoch: 1, uuid: U, base: '' };

test('D2, D3: the copy of a replica waits until its writer has committed all of it', () => {
  const check = (gtids, status = {}, isLinkUp = true) => {
    const heard = { status: { writer: WRITER, executed: `${U}:1-9`, ...status } };
    const state = { site: { role: 'standby', offered: null, writer: WRITER } };
    const context = { cluster: { state }, otherSite: { heard, isLinkUp: () => isLinkUp } };
    requireSettled(context, parseGtidSet(gtids), false);
  };
  check(`${U}:1-9`);
  check(`${U}:1-9,${V}:1`, { noOps: `${V}:1` });
  assert.throws(() => check(`${U}:1-10`), /has not confirmed/);
  assert.throws(() => check(`${U}:1`, { writer: { ...WRITER, epoch: 2 } }), /is not known/);
  assert.throws(() => check(`${U}:1`, {}, false), /is not known/);
});

test('the progress of a copy has the time left, from the rate of its current transfer', () => {
  const copy = new Copy({ donor: 'site east' }, 0);
  const at = (seconds, mib, more = {}) => {
    copy.recordProgress(
      { bytesDone: mib * 2 ** 20, bytesTotal: 2 ** 40, ...more },
      seconds * 1_000,
    );
    return copy.progress;
  };
  assert.equal(at(100, 10, { source: 'backup b' }), '10 of 1048576 MiB of backup b');
  assert.equal(at(110, 110), '110 of 1048576 MiB, about 29 h left');
  assert.equal(at(120, 1), '1 of 1048576 MiB');
  assert.equal(at(180, 2 ** 18 + 1), '262145 of 1048576 MiB, about 3 min left');
});

function aLead(distrusted = []) {
  const seeds = {
    openDonor: async () => ({ name: 'east-1', source: { port: 1 } }),
    distrusted: async () => distrusted,
  };
  const state = { site: { role: 'standby', offered: null, writer: WRITER } };
  const context = {
    cluster: { state },
    otherSite: { link: { seeds } },
    repair: new RepairRequests({}),
  };
  const clone = async () => {
    const copy = new Copy({ from: 'site' }, 0);
    await seedSources(context, copy).findDonor();
    return copy;
  };
  return { context, clone };
}

test('the copy of a replica that the active site has found to differ is discarded', async () => {
  const distrusted = ['east-2'];
  const { context, clone } = aLead(distrusted);
  const copy = await clone();
  assert.equal(await whyDistrustDonor(context, copy, {}), null);
  distrusted.push('east-1');
  assert.match(await whyDistrustDonor(context, copy, {}), /rows of east-1/);
});

test('the primary is cloned once after three failed clones of a replica', async () => {
  const { context, clone } = aLead();
  const donors = [];
  while (donors.length < 5) {
    donors.push((await clone()).siteDonor);
    context.repair.endCopy(donors.at(-1));
  }
  assert.deepEqual(donors, ['east-1', 'east-1', 'east-1', null, 'east-1']);
});
