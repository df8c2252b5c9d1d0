/** One site runs the last release, and the other this checkout. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { LAST_RELEASE, releasedRoot } from '../../../compatibility/released.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { conditionOf } from '../../../support/sites/site.ts';
import { assertNothingLost, startWorkload } from '../../../support/sites/site-workload.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

for (const older of ['active', 'standby'] as const)
  test(`sites pair and switch when the ${older} site is older`, { skip }, async (t) => {
    const sites = new TwoSites(true);
    t.after(() => sites.close());
    sites[older].runtime.main = join(await releasedRoot(LAST_RELEASE), 'cli/src/main.ts');
    await sites.start({ east: 2, west: 1 });
    const workload = await startWorkload(sites);
    t.after(() => workload.stop());
    for (const _ of [1, 2]) await workload.stallOf(() => sites.switch());
    await assertNothingLost(sites, workload);
    for (const site of [sites.active, sites.standby])
      assert.equal(conditionOf(await site.cluster(), 'SiteSettingsMatch'), undefined);
  });
