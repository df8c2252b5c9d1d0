/** A forced promotion keeps every write that the archive has. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { findRealMysqld } from '../../support/mysqld-sandbox.ts';
import { command, connect, query, setSites } from '../../support/site-user.ts';
import { TwoSites } from '../../support/two-sites.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

/** The replay of one archived row waits for a lock of `account`. A second row is archived later. */
async function aBlockedReplay(t, account) {
  const sites = new TwoSites(false, { RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => sites.close());
  const { active: east, standby: west } = sites;
  const eventually = (what, look) => east.box.eventually(what, look, { retry: true });
  await sites.start({ east: 1, west: 1 }, { tls: { mode: 'required' } });
  await setSites(west, { staleReads: true });
  await query(east, 'CREATE TABLE app.t (n INT PRIMARY KEY)');
  await command(east, 'backup', 'create', 'east');
  await eventually('west has the table', async () => Boolean(await query(west, 'TABLE app.t')));
  const holder = await connect(west, account);
  t.after(() => holder.destroy());
  await holder.query('LOCK TABLES app.t READ');
  const channels = () => query(west, 'SHOW REPLICA STATUS', 'agent');
  sites.cutLink();
  // The first tunnel was opened before the relay, so it outlives the cut by a few seconds.
  await eventually(
    'nothing is received',
    async () => (await channels())[0].Replica_IO_Running !== 'Yes',
  );
  await query(east, 'INSERT INTO app.t VALUES (1)');
  await eventually('the replay has begun', async () => (await channels()).length === 2);
  await query(east, 'INSERT INTO app.t VALUES (2)');
  const now = new Date();
  await east.until('it is archived', (it) => new Date(it.recoverable?.at(-1)?.to) >= now);
  const promote = async () => {
    await command(west, 'site', 'promote', 'west', '--accept-data-loss', '--timeout', '100s');
    assert.deepEqual(await query(west, 'TABLE app.t'), [{ n: 1 }, { n: 2 }]);
  };
  return { west, holder, promote };
}

test('a forced promotion disconnects a client that blocks the replay', { skip }, async (t) => {
  const { holder, promote } = await aBlockedReplay(t, 'application');
  await holder.query('DO 1');
  await promote();
  await assert.rejects(holder.query('DO 1'), { fatal: true });
});

test('a forced promotion waits for a replay that takes over a minute', { skip }, async (t) => {
  // The agent does not disconnect its own account.
  const { west, holder, promote } = await aBlockedReplay(t, 'agent');
  const unlock = async () => {
    await sleep(70_000);
    const { conditions } = await west.status();
    await holder.query('UNLOCK TABLES');
    return conditions;
  };
  const [conditions] = await Promise.all([unlock(), promote()]);
  const messageOf = (type) => conditions.find((it) => it.type === type).message;
  assert.match(messageOf('StandbyCurrent'), /is applying the binlog archive/);
  assert.match(messageOf('SiteSwitching'), /forced promotion first applies/);
});
