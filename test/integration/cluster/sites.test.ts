/** Two sites of one member each: seeding, a planned switch, a forced promotion and the return. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import {
  assertNothingLost,
  promoteAndRejoin,
  startWorkload,
} from '../../support/sites/site-workload.ts';
import { TwoSites } from '../../support/sites/two-sites.ts';

const found = await findRealMysqld();

describe('a standby site', { skip: 'reason' in found && found.reason }, () => {
  let sites: TwoSites;
  before(async () => {
    sites = new TwoSites(false);
    await sites.start({ east: 1, west: 1 });
  });
  after(() => sites.close());

  it('serves reads, and refuses writes with the name of the active site', async () => {
    const { runtime } = sites.standby;
    assert.match(await runtime.ok('mysql', 'west', '--replica', '--', '-e', 'SELECT 42'), /42/);
    const { code, err } = await runtime.run('mysql', 'west', '--', '-e', 'SELECT 42');
    assert.notEqual(code, 0);
    assert.match(err, /east/);
  });

  it('takes over in a planned switch without losing a write', async (t) => {
    const workload = await startWorkload(sites);
    t.after(() => workload.stop());
    await workload.writes();
    t.diagnostic(`${await workload.stallOf(() => sites.switch())} ms without writes`);
    await assertNothingLost(sites, workload);
  });

  it('reports exactly what a forced promotion has lost, and rejoins after a discard', async (t) => {
    t.diagnostic(await promoteAndRejoin(sites));
  });
});
