/** A forced promotion keeps every write that the archive has, or reports it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { SECRETS } from '@radondb/kube/resources';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import {
  command,
  connect,
  named,
  query,
  reports,
  setSites,
  withKube,
} from '../../../support/sites/site-user.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

const forcePromotion = (west) =>
  command(west, 'site', 'promote', 'west', '--accept-data-loss', '--timeout', '100s');

/** The replay of one archived row waits for a lock of `account`. A second row is archived later. */
async function aBlockedReplay(t, account) {
  const sites = new TwoSites(false, { RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => sites.close());
  const { active: east, standby: west } = sites;
  const eventually = (what, look) => east.runtime.eventually(what, look, { retry: true });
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
    assert.doesNotMatch(await forcePromotion(west), /not applied/);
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

test('a wrong archive key is reported early, and a promotion counts what it cost', {
  skip,
}, async (t) => {
  const sites = new TwoSites(false, { RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => sites.close());
  const { active: east, standby: west } = sites;
  const identity = await generateIdentity();
  const encryption = { recipients: [await identityToRecipient(identity)] };
  await sites.start({ east: 1, west: 1 }, { backup: { automatic: false, encryption } });
  const setKey = (key) => {
    const patch = { type: 'merge', value: { data: { 'archive.key': btoa(key) } } } as const;
    return withKube(west, ({ client, call }) =>
      client.patch(SECRETS, named('west-link'), patch, call),
    );
  };
  await query(east, 'CREATE TABLE app.t (n INT PRIMARY KEY)');
  await command(east, 'backup', 'create', 'east', '--no-verify');
  assert.match(
    await reports(west, 'ArchiveKeyInvalid'),
    /no private key.*west-link as archive.key/,
  );
  await setKey(identity);
  await west.until('the key fits', (it) =>
    it.conditions.every(({ type }) => type !== 'SiteArchiveReadable'),
  );
  await setKey(await generateIdentity());
  assert.match(await reports(west, 'ArchiveKeyInvalid'), /not encrypted for the given private key/);
  sites.cutLink();
  await east.runtime.eventually(
    'nothing is received',
    async () => (await query(west, 'SHOW REPLICA STATUS', 'agent'))[0].Replica_IO_Running !== 'Yes',
  );
  for (const n of [1, 2, 3]) await query(east, `INSERT INTO app.t VALUES (${n})`);
  const now = new Date();
  await east.until('it is archived', (it) => new Date(it.recoverable?.at(-1)?.to) >= now);
  const said = await forcePromotion(west);
  t.diagnostic(said);
  assert.match(
    said,
    /at least 3 transactions.*\narchived but not applied: 3 transactions.*\ncause: .*private key/,
  );
  assert.deepEqual(await query(west, 'TABLE app.t'), []);
});
