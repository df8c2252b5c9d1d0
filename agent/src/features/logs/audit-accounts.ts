/** Decides when the general log is needed for audited accounts, and ends sessions that it misses. */
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';
import { endSessions, listSessions } from '@radondb/mysql/accounts';
import type { Session } from '@radondb/mysql/client';
import { tickOrThrow } from '@radondb/runtime';
import { currentPrimaryTerm } from '../../ha/core/cluster-log.ts';
import { isStandby } from '../../ha/core/site.ts';
import type { MemberView } from '../../ha/member-view.ts';
import { ignoreServerDown } from '../../tasks/server-down.ts';
import type { BackgroundTask } from '../../tasks/task.ts';
import {
  type AccountAudit,
  type AuditedAccount,
  accountAuditOf,
  LINGER_MS,
} from './account-audit.ts';
import { Batcher } from './batch.ts';
import { LEVELS } from './record.ts';
import { DROPPED, originOf, writerOf } from './ship-logs.ts';

const EVERY_MS = 1_000;
/** The log is a file, so a reader that is restarted within this time misses nothing. */
const UNREAD_MS = 15_000;
/** With the time to switch the log on, each is less than the primary waits for a silent one. */
const CUT_OFF_MS = { member: 3_000, site: 1_500 };
const STARTED = { level: LEVELS.info, event: 'audit-started', msg: 'the account is audited' };
const ENDED = {
  level: LEVELS.warn,
  event: 'sessions-ended',
  msg: 'sessions were ended because their statements cannot be recorded',
};

export const auditAccounts: BackgroundTask = {
  name: 'audit-accounts',
  runsOn: 'always',
  metrics: [DROPPED],
  async run(signal, context) {
    const { config, sql, view, clock } = context;
    const audit = accountAuditOf(config.directory);
    const batcher = new Batcher('audit', originOf(context));
    const isExpected = expectation(view, config.member);
    const use = { what: 'read the audited accounts', deadlineMs: 5_000, signal };
    let [announced, loggedAtMs] = [new Set<string>(), performance.now()];
    const report = async (
      session: Session,
      accounts: AuditedAccount[],
      what: typeof ENDED | typeof STARTED,
    ) => {
      const all = accounts.length === 0 ? [] : await listSessions(session);
      for (const { user, person } of accounts) {
        const own = all.filter((it) => it.user === user);
        if (what === ENDED) await endSessions(session, own);
        const fields = { time: clock.unixMs(), user, sessions: own.length };
        if (what === STARTED || own.length > 0)
          batcher.keep({ user, person }, { type: 'audit', ...what, ...fields });
      }
    };
    const check = async (session: Session): Promise<void> => {
      const isLogged = view.observation()?.hasGeneralLog === true;
      if (isLogged || view.role() !== null) await audit.refresh(session);
      else await audit.prepare(session, config.logs);
      const accounts = [...(audit.accounts?.byUser.values() ?? [])];
      if (isLogged || accounts.length === 0) loggedAtMs = performance.now();
      if (performance.now() - Math.min(loggedAtMs, audit.readAtMs) > UNREAD_MS)
        return await report(session, accounts, ENDED);
      const logged = isLogged ? accounts : [];
      await report(
        session,
        logged.filter(({ user }) => !announced.has(user)),
        STARTED,
      );
      announced = new Set(logged.map(({ user }) => user));
    };
    for (;;) {
      await tickOrThrow(EVERY_MS, signal);
      if (view.mysqldPid() !== null) await sql.use(use, check).catch(ignoreServerDown);
      audit.isOn = isExpected(audit) || (audit.accounts?.byUser.size ?? 0) > 0;
      writerOf(context).write(batcher.take(clock.monotonicMs()), clock.unixMs());
    }
  },
};

/**
 * A replica that lags applies a policy and its account at once. So it logs while its primary does,
 * and until it has applied everything that the primary wrote meanwhile. A member that is cut off
 * cannot know whether its primary logs, and so it assumes that.
 */
export function expectation(
  view: MemberView,
  member: string,
): (audit: Pick<AccountAudit, 'isOn' | 'hasPolicyTable'>) => boolean {
  let [awaited, wasLogging, msWithoutRole] = ['', true, 0];
  const isBehind = (): boolean => {
    const executed = view.observation()?.executed;
    if (executed === undefined) return true;
    if (view.role()?.name === 'primary') return false;
    const lagMs = view.lagMs() ?? LINGER_MS;
    return lagMs > LINGER_MS / 2 || !containsGtids(executed, parseGtidSet(awaited));
  };
  return ({ isOn, hasPolicyTable }) => {
    const name = currentPrimaryTerm(view.cluster())?.primary ?? member;
    const heard = name === member ? undefined : view.health(name);
    const primary = heard?.health;
    const site = isStandby(view.cluster()) ? view.peerSite() : undefined;
    msWithoutRole = view.role() === null ? msWithoutRole + EVERY_MS : 0;
    const isCutOff =
      msWithoutRole >= CUT_OFF_MS.member ||
      isSilent(heard, CUT_OFF_MS.member) ||
      isSilent(site, CUT_OFF_MS.site);
    const isAnnounced = primary?.auditsAccounts || site?.status.hasAuditedAccounts;
    const isLogging = isAnnounced || (isCutOff && hasPolicyTable);
    if (isLogging || wasLogging) awaited = primary?.executed ?? '';
    wasLogging = isLogging;
    return isLogging || (isOn && isBehind());
  };
}

/** Null means never heard, and undefined that there is nobody to hear. */
function isSilent(heard: { readonly ageMs: number } | null | undefined, ms: number): boolean {
  return heard === null || (heard?.ageMs ?? 0) >= ms;
}
