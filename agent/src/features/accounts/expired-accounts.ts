/** Enforces `MysqlUser.spec.expiresAt` on this member, without the controller. */
import {
  type Expiry,
  endSessions,
  NobodyAcknowledgesError,
  overdueSessions,
  planExpiry,
  refuseExpired,
  renderStatement,
  requireAcknowledgers,
  type StoredPolicy,
} from '@radondb/mysql/accounts';
import { tickOrThrow } from '@radondb/runtime';
import { ignoreServerDown } from '../../tasks/server-down.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';

const INTERVAL_MS = { used: 1_000, unused: 2_000 } as const;
const USE = { what: 'end the access of expired accounts', deadlineMs: 30_000 } as const;

export function expiredAccounts(): readonly BackgroundTask[] {
  let isUsed: boolean | undefined;
  let hasUnfinished = false;
  const inRole: BackgroundTask = {
    name: 'expired-accounts',
    runsOn: 'any-role',
    async run(signal, context) {
      // A start of mysqld can have set the guard.
      for (let isFirst = true; ; isFirst = false) {
        const expiry = await shutOut(context, { signal }, isFirst || isUsed);
        isUsed = expiry.isUsed;
        hasUnfinished = expiry.unfinished.length > 0;
        await tickOrThrow(isUsed ? INTERVAL_MS.used : INTERVAL_MS.unused, signal);
      }
    },
  };
  // A replica keeps its clients while it has no primary to follow.
  const withoutRole: BackgroundTask = {
    name: 'expired-accounts-without-role',
    runsOn: 'always',
    async run(signal, context) {
      const { view, config } = context;
      for (; ; await tickOrThrow(INTERVAL_MS.used, signal)) {
        if (isUsed === false || view.role() !== null) continue;
        if (view.health(config.member)?.health.mysqld !== 'up') continue;
        await shutOut(context, { signal, keep: false }).then(
          (expiry) => (isUsed = expiry.isUsed),
          ignoreServerDown,
        );
      }
    },
  };
  // Its statements can wait for a global read lock, which must not delay the other tasks.
  const locking: BackgroundTask = {
    name: 'lock-expired-accounts',
    runsOn: 'primary',
    async run(signal, context) {
      for (; ; await tickOrThrow(INTERVAL_MS.used, signal)) {
        if (!hasUnfinished) continue;
        const { unfinished } = await shutOut(context, { signal });
        for (const policy of unfinished) await finish(context, policy, signal);
      }
    },
  };
  return [inRole, withoutRole, locking];
}

async function shutOut(
  { sql, clock, log, disconnections }: TaskContext,
  options: { readonly signal: AbortSignal; readonly keep?: false },
  mayBeGuarded = true,
): Promise<Expiry> {
  return await sql.use({ ...USE, ...options }, async (session) => {
    const expiry = await refuseExpired(session, clock.unixMs(), mayBeGuarded);
    const ended = await overdueSessions(session, expiry);
    await endSessions(session, ended);
    disconnections.record('agent', 'AccessWithdrawn', ended.length);
    for (const user of new Set(ended.map((it) => it.user)))
      log.info({ user }, 'ended the sessions of an expired account');
    return expiry;
  });
}

async function finish(
  { sql, log }: TaskContext,
  policy: StoredPolicy,
  signal: AbortSignal,
): Promise<void> {
  await sql.use({ ...USE, signal, keep: false }, async (session) => {
    await session.execute("SET SESSION sql_log_bin=1, gtid_next='AUTOMATIC'");
    try {
      for (const statement of await planExpiry(session, policy)) {
        await requireAcknowledgers(session);
        const change = renderStatement(statement, 'shown');
        await session.execute(change);
        log.info({ user: policy.user, change }, 'an account has expired');
      }
    } catch (error) {
      // The account stays refused until the replicas are back.
      if (!(error instanceof NobodyAcknowledgesError)) throw error;
    }
  });
}
