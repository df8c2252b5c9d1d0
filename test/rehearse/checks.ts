/** What must hold after every round. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { VERIFY_ANNOTATION } from '@radondb/api/v1';
import type { Json } from '../integration/controller/api-call.ts';
import { addressOf, holds, PATIENCE_MS, type Site, until } from '../support/sites/site.ts';
import { eventually } from '../support/wait.ts';
import { Consumer } from './consumer.ts';
import type { Stage } from './stage.ts';

const ACCESS_MS = 120_000;
/** For an unknown user, MySQL 8.4 picks a random plugin, which may not be loaded (1524). */
const REFUSED_LOGIN = [1045, 1524, 3118];
/** How far apart a closed session and its reason may be. */
const REASON_MS = 5_000;
/** What an agent or a proxy logs when it closes the sessions of a primary. */
const REASONS =
  /closed client sessions: (?!the connection to)|agent is shutting down|mysqld exited|killing mysqld|election started/;
/** Release 0.1.0 has other messages. */
const FORMER_REASONS = new RegExp(
  `${REASONS.source}|cluster log: revoke|clients are shut out|proxy cut connections off`,
);

export async function checkRound(stage: Stage): Promise<void> {
  // The status can be older than a fault, but no write or session is.
  await stage.load.writes();
  await stage.settled();
  await checkAccounts(stage);
  if (stage.sites.length > 1) await checkTrust(stage);
  await checkBackups(stage);
  await stage.load.writes();
  await stage.load.step();
  const atMs = Date.now();
  await stage.load.held(() => checkRows(stage));
  stage.checkedAtMs = atMs;
  await stage.settled();
  checkClosings(stage);
}

/** The archive reaches the previous round, so the status has had time to show that. */
async function checkBackups({ active, checkedAtMs }: Stage): Promise<void> {
  await checkVerifications(active);
  await active.waitFor('the archive is current', (cluster) => {
    const to = Date.parse(cluster.status.recoverable?.at(-1)?.to);
    return holds(cluster, 'Archiving') && to >= checkedAtMs;
  });
}

/**
 * A stored backup that asks for a verification must pass it. A fault can leave one Incomplete, so
 * that is requested once more, now that the faults are over. Any other outcome fails at once.
 */
export async function checkVerifications(
  site: Pick<Site, 'list' | 'patch'>,
  withinMs = PATIENCE_MS,
): Promise<void> {
  const request = `rehearsal-${Date.now()}`;
  let missing: string[] = [];
  const look = async () => {
    missing = [];
    for (const { metadata, spec, status } of await site.list('backups')) {
      const result = `${metadata.name}: ${JSON.stringify(status)}`;
      const verification = status?.verification;
      if (verification?.outcome === 'Incomplete' && verification.request !== request) {
        if (metadata.deletionTimestamp) continue;
        const annotations = { [VERIFY_ANNOTATION]: request };
        if (metadata.annotations?.[VERIFY_ANNOTATION] !== request)
          await site.patch(`backups/${metadata.name}`, { metadata: { annotations } });
        missing.push(result);
      } else if (verification) assert.equal(verification.outcome, 'Verified', result);
      else if (status?.id && spec.verify !== false && !metadata.deletionTimestamp)
        missing.push(result);
    }
    return missing.length === 0;
  };
  const explain = () => missing.join('\n');
  await eventually('every requested verification', look, { withinMs, everyMs: 500, explain });
}

async function checkRows(stage: Stage): Promise<void> {
  const { load, active } = stage;
  const { ids, gtids } = await retrying('the primary is read', () =>
    active.session(async (it) => {
      const [{ gtids }] = await it.rows('SELECT @@gtid_executed AS gtids');
      const [{ runs }] = await it.rows('SELECT COUNT(*) AS runs FROM app.initialized');
      assert.equal(runs, 1, 'spec.initSql has not run exactly once.');
      return { gtids: String(gtids), ids: await load.check('the primary', it) };
    }),
  );
  for (const site of stage.sites) {
    await retrying(`the members of ${site.name} are read`, async () => {
      for (const { name, local } of (await site.status()).members) {
        const compare = async (it) => {
          const wait = 'SELECT WAIT_FOR_EXECUTED_GTID_SET(?, 10) AS late';
          if ((await it.rows(wait, [gtids]))[0].late) throw new Error(`${name} is behind.`);
          const where = `${name} at ${site.name}`;
          const differing = ids.symmetricDifference(await load.check(where, it));
          assert.deepEqual([...differing], [], `${where} and the primary have different rows.`);
        };
        await site.session(compare, addressOf(local.mysqlAddress));
      }
      return true;
    });
  }
  if (stage.accounts.has('cdc')) await checkConsumer(stage, ids, gtids);
}

/** A lost connection is retried. A wrong result is final. */
async function retrying<T>(what: string, work: () => Promise<T>): Promise<T> {
  const outcome = await until(what, () =>
    work().then(
      (value) => ({ value }),
      (error) => (error instanceof assert.AssertionError ? { error } : Promise.reject(error)),
    ),
  );
  if ('error' in outcome) throw outcome.error;
  return outcome.value;
}

async function checkConsumer(stage: Stage, ids: ReadonlySet<number>, gtids: string) {
  const { consumer, hasRolledBack } = stage;
  stage.hasRolledBack = false;
  if (consumer !== null) {
    const isRefused = () => hasRolledBack && /error 1236/.test(consumer.error);
    await until('the consumer has the rows of the primary', async () => {
      const differing = [...ids.symmetricDifference(consumer.ids)];
      const state = `${differing.length} differ, such as ${differing[0]}. ${consumer.error}`;
      assert.ok(differing.length === 0 || isRefused(), state);
      return true;
    });
    // It can have discarded transactions although it has no discarded row.
    if (!hasRolledBack) return;
    await consumer.stop();
  }
  const login = async () => ({
    ...addressOf((await stage.active.status()).endpoints.binlog),
    user: 'cdc',
    password: stage.accounts.get('cdc')!.password!,
    tls: { mode: 'VerifyCA', ca: stage.active.ca() },
  });
  stage.consumer = new Consumer(login, ids, gtids);
}

async function checkAccounts(stage: Stage): Promise<void> {
  const look = async () => {
    for (const user of await stage.active.list('mysqlusers'))
      assert.ok(holds(user, 'Ready'), `${user.metadata.name}: ${JSON.stringify(user.status)}`);
    for (const site of stage.sites)
      for (const member of (await site.status()).members) await checkLogins(stage, site, member);
    return true;
  };
  await until('exactly the declared accounts can log in', look, ACCESS_MS);
  stage.withdrawn = [...stage.accounts].flatMap(([user, { former }]) =>
    former.slice(-2).map((password) => ({ user, password })),
  );
}

async function checkLogins({ accounts, formerAppPasswords }: Stage, site: Site, member: Json) {
  const [address, where] = [addressOf(member.local.mysqlAddress), `${member.name} at ${site.name}`];
  const logsIn = (user: string, password: string) =>
    site
      .session(async () => true, { ...address, user, password })
      .catch((error) =>
        REFUSED_LOGIN.includes(error.cause?.errno) ? false : Promise.reject(error),
      );
  const app = { password: null, former: formerAppPasswords };
  for (const [user, { password, former }] of [...accounts, ['app', app] as const]) {
    assert.ok(password === null || (await logsIn(user, password)), `${where} refuses ${user}.`);
    for (const old of former.slice(-2))
      assert.ok(!(await logsIn(user, old)), `${where} accepts a withdrawn password of ${user}.`);
  }
  if (!accounts.has('cdc')) return;
  const declared = [...accounts.keys()].filter((name) => accounts.get(name)!.password !== null);
  const sql = `SELECT DISTINCT User FROM mysql.user WHERE account_locked = 'N' AND User NOT LIKE 'radondb\\_%'`;
  const login = { ...address, user: 'cdc', password: accounts.get('cdc')!.password };
  const open = (await site.session((it) => it.rows(sql), login)).map(({ User }) => User);
  assert.deepEqual(new Set(open), new Set(['app', ...declared]), `${where} has ${open}.`);
}

/** A client that has moved from the other site still has the CA bundle of that site. */
async function checkTrust({ active, standby }: Stage): Promise<void> {
  const look = () => active.session(async () => true, { ssl: { ca: standby.ca() } });
  await until('the bundle of the standby verifies the active site', look, ACCESS_MS);
}

function checkClosings({ load, setting }: Stage): void {
  const reasons = setting.kind === 'operator-upgrade' ? FORMER_REASONS : REASONS;
  for (const { atMs, sinceMs, site, cause } of load.closings.splice(0)) {
    const isNear = (ms: number) => ms > sinceMs - REASON_MS && ms < atMs + REASON_MS;
    assert.ok(
      site.stops.some(isNear) || loggedReasons(site, reasons).some(isNear),
      `A session ended at ${new Date(atMs).toISOString()} without a logged reason: ${cause}`,
    );
  }
}

function loggedReasons({ runtime }: Site, reasons: RegExp): number[] {
  return globSync(['logs/box.log*', 'clusters/demo/members/*/logs/agent.log*'], {
    cwd: runtime.data,
  })
    .flatMap((file) => readFileSync(join(runtime.data, file), 'utf8').split('\n'))
    .filter((line) => reasons.test(line))
    .map((line) => JSON.parse(line).time);
}
