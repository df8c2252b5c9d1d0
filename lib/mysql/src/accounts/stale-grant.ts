/**
 * MySQL logs a global GRANT with the account and roles of its session, even if they have been
 * dropped. An applier then stops, because it cannot look up their partial revokes. Stand-ins, which
 * are temporary locked accounts with the same names, let it apply that one transaction unchanged
 * (ADR 115). The session must not write to the binlog.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { accountSql, quote } from '../client/quote.ts';
import { type LoggedGrant, parseLoggedGrant } from './logged-grant.ts';
import type { WriteSession } from './observe.ts';
import { NO_LOGIN } from './render.ts';
import { CREATE_GRANTOR, FROM_GRANTOR, GRANTOR_SQL, restrictedGrant } from './restrictions.ts';
import type { AccountName } from './types.ts';

const UNKNOWN_GRANTOR = 3836;
const EVENTS_PER_PAGE = 200;
const POLL_MS = 10;

type Reader = Pick<WriteSession, 'rows'>;
/** Runs statements that `super_read_only` would refuse. */
type Writable = (work: () => Promise<void>) => Promise<void>;

interface StandIns {
  readonly grantor: AccountName;
  /** The accounts and roles that are created. */
  readonly accounts: readonly AccountName[];
  /** The roles that are granted to the grantor. */
  readonly roles: readonly AccountName[];
}

/** Resolves to true if the applier had failed at such a GRANT, and is now stopped after it. */
export async function applyStaleGrant(
  session: Reader,
  channel: string,
  writable: Writable = (work) => work(),
): Promise<boolean> {
  const [failed] = await session.rows(
    `SELECT APPLYING_TRANSACTION AS gtid FROM performance_schema.replication_applier_status_by_worker
     WHERE CHANNEL_NAME = ${quote(channel)} AND LAST_ERROR_NUMBER = ${UNKNOWN_GRANTOR}
     ORDER BY APPLYING_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP`,
  );
  const gtid = failed?.['gtid'];
  if (typeof gtid !== 'string') return false;
  const forChannel = `FOR CHANNEL ${quote(channel)}`;
  const grant = await readGrant(session, forChannel, gtid);
  if (grant === null) return false;
  await removeStandIns(session, writable);
  const isExecuted = async (): Promise<boolean> =>
    (await session.rows(`SELECT 1 WHERE GTID_SUBSET(${quote(gtid)}, @@GLOBAL.gtid_executed)`))
      .length > 0;
  try {
    await writable(() => addStandIns(session, grant));
    // Without a binlog, as in a restore, the failed statement has used up its GTID.
    if (await isExecuted()) {
      await session.rows(grant.statement);
      return true;
    }
    // The next transaction may create an account with the name of a stand-in.
    await session.rows(
      `START REPLICA SQL_THREAD UNTIL SQL_AFTER_GTIDS = ${quote(gtid)} ${forChannel}`,
    );
    await stoppedAt(session, forChannel);
  } finally {
    await removeStandIns(session, writable);
  }
  return await isExecuted();
}

/** The stand-ins are recorded in the data, so this also works after a crash, clone or restore. */
export async function removeStandIns(
  session: Reader,
  writable: Writable = (work) => work(),
): Promise<void> {
  const [row] = await session.rows(
    `SELECT CAST(User_attributes->'$.metadata.standIns' AS CHAR) AS added ${FROM_GRANTOR}`,
  );
  if (typeof row?.['added'] !== 'string') return;
  const { grantor, accounts, roles }: StandIns = JSON.parse(row['added']);
  await writable(async () => {
    for (const role of roles)
      if (await hasRole(session, grantor, role))
        await session.rows(`REVOKE ${accountSql(role)} FROM ${accountSql(grantor)}`);
    for (const account of accounts)
      await session.rows(`DROP USER IF EXISTS ${accountSql(account)}`);
    await session.rows(record(null));
  });
}

async function addStandIns(session: Reader, grant: LoggedGrant): Promise<void> {
  const { grantor, privileges } = grant;
  const accounts: AccountName[] = [];
  const roles: AccountName[] = [];
  for (const it of [grantor, ...grant.roles]) {
    const found = await session.rows(`SELECT 1 FROM mysql.user WHERE ${isAccount('', it)}`);
    if (found.length === 0) accounts.push(it);
  }
  for (const it of grant.roles) if (!(await hasRole(session, grantor, it))) roles.push(it);
  for (const statement of [
    CREATE_GRANTOR,
    record({ grantor, accounts, roles }),
    ...accounts.flatMap((it) => [
      `CREATE USER ${accountSql(it)} ${NO_LOGIN} ACCOUNT LOCK`,
      ...restrictedGrant(it, privileges),
    ]),
    ...roles.map((it) => `GRANT ${accountSql(it)} TO ${accountSql(grantor)}`),
  ])
    await session.rows(statement);
}

/** The applier's error message has the statement too, but cuts a long one short. */
async function readGrant(
  session: Reader,
  forChannel: string,
  gtid: string,
): Promise<LoggedGrant | null> {
  let { file, position } = await stoppedAt(session, forChannel);
  for (let isNext = false; ;) {
    const events = await session.rows(
      `SHOW RELAYLOG EVENTS IN ${quote(file)} FROM ${position} LIMIT ${EVENTS_PER_PAGE} ${forChannel}`,
    );
    for (const { Event_type: type, Info: info } of events) {
      if (isNext && type === 'Query') return parseLoggedGrant(String(info));
      if (type === 'Gtid') isNext = String(info).includes(quote(gtid));
    }
    const last = events.at(-1);
    if (events.length === EVENTS_PER_PAGE) position = Number(last?.['Pos']);
    else {
      // MySQL answers with an error after the last file.
      file = file.replace(/\d+$/, (n) => String(Number(n) + 1).padStart(n.length, '0'));
      position = 4;
    }
  }
}

/** Waits until the applier has stopped by itself. */
async function stoppedAt(
  session: Reader,
  forChannel: string,
): Promise<{ file: string; position: number }> {
  for (; ; await sleep(POLL_MS)) {
    const [status = {}] = await session.rows(`SHOW REPLICA STATUS ${forChannel}`);
    if (!/^yes$/i.test(String(status['Replica_SQL_Running'])))
      return { file: String(status['Relay_Log_File']), position: Number(status['Relay_Log_Pos']) };
  }
}

async function hasRole(session: Reader, account: AccountName, role: AccountName): Promise<boolean> {
  const edge = `${isAccount('TO_', account)} AND ${isAccount('FROM_', role)}`;
  return (await session.rows(`SELECT 1 FROM mysql.role_edges WHERE ${edge}`)).length > 0;
}

function isAccount(prefix: string, { user, host }: AccountName): string {
  return `${prefix}USER = ${quote(user)} AND ${prefix}HOST = ${quote(host)}`;
}

function record(standIns: StandIns | null): string {
  return `ALTER USER ${GRANTOR_SQL} ATTRIBUTE ${quote(JSON.stringify({ standIns }))}`;
}
