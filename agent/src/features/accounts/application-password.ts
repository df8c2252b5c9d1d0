/** Keeps the application account equal to the Secret `NAME-credentials`, without a restart. */
import { createHmac } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Finding } from '@radondb/api';
import { tickOrThrow } from '@radondb/runtime';
import { FolderChanges } from '@radondb/runtime/files';
import { readApplication } from '../../config/pod-settings.ts';
import {
  readApplicationState,
  readFormerAccounts,
} from '../../ha/mysqld/accounts/application-account.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';

const INTERVAL_MS = 2_000;
const QUERY_MS = 30_000;
const REPORTED_FOR_MS = 3_600_000;
const LOCK_REPORTED_FOR_MS = 24 * 3_600_000;

/** Every member needs the password: for its proxy, for the link, and to become the primary. */
export const reloadApplicationSecret: BackgroundTask = {
  name: 'reload-application-secret',
  runsOn: 'always',
  async run(signal, { config, credentials, log, setReport }) {
    if (config.applicationFolder === undefined) return;
    const report = (): void => {
      const nextPasswordRead = nextPasswordDigest(credentials);
      setReport(nextPasswordRead === null ? {} : { nextPasswordRead });
    };
    report();
    const changes = new FolderChanges(config.applicationFolder, signal);
    for (; ; await tickOrThrow(INTERVAL_MS, signal)) {
      if (!changes.take()) continue;
      const account = await readApplication(config.applicationFolder);
      if (isDeepStrictEqual(account, credentials.application)) continue;
      // The kubelet may have replaced the files between two of the reads.
      if (!isDeepStrictEqual(account, await readApplication(config.applicationFolder))) continue;
      if (account.user === '' || account.password === '')
        throw new Error(
          `Secret ${config.clusterName}-credentials has an empty username or password`,
        );
      credentials.application = account;
      report();
      log.info({ user: account.user }, 'the application credentials have changed');
    }
  },
};

export const applicationPassword: BackgroundTask = {
  name: 'application-password',
  runsOn: 'primary',
  async run(signal, { config, credentials, server, sql, clock, log, setFindings, setReport }) {
    const use = { what: 'check the application account', deadlineMs: QUERY_MS, signal };
    let checked: unknown;
    let reset = { findings: [] as readonly Finding[], untilMs: 0 };
    let former: Awaited<ReturnType<typeof readFormerAccounts>> = [];
    for (;;) {
      // The member itself updates the account when it becomes the primary.
      await tickOrThrow(INTERVAL_MS, signal);
      const locked = former.filter((it) => clock.unixMs() < it.lockedAtMs + LOCK_REPORTED_FOR_MS);
      setFindings([
        ...(clock.monotonicMs() < reset.untilMs ? reset.findings : []),
        ...lockFindings(locked, config.clusterName),
      ]);
      const account = credentials.application;
      const state = await sql.use(use, (session) => readApplicationState(session, account.user));
      // Comparing the password with its hash is slow on purpose.
      if (isDeepStrictEqual(checked, [account, state])) continue;
      await server.ensureApplicationAccount(account);
      const nextPasswordSet = nextPasswordDigest({ ...credentials, application: account });
      setReport(nextPasswordSet === null ? {} : { nextPasswordSet });
      former = await sql.use(use, readFormerAccounts);
      checked = [account, state];
      if (state?.isChangedWithSql !== true) continue;
      log.warn({ user: account.user }, 'the application password was changed with SQL; reset it');
      const message = `The password of '${account.user}' was changed with SQL, and was reset at ${new Date(clock.unixMs()).toISOString()}. To change it, update Secret ${config.clusterName}-credentials.`;
      const findings: Finding[] = [
        { type: 'ApplicationPasswordReset', status: 'True', reason: 'ChangedWithSql', message },
      ];
      reset = { findings, untilMs: clock.monotonicMs() + REPORTED_FOR_MS };
    }
  },
};

function nextPasswordDigest({ agent, application }: TaskContext['credentials']): string | null {
  if (application.nextPassword === undefined) return null;
  return createHmac('sha256', agent.password).update(application.nextPassword).digest('hex');
}

function lockFindings(locked: readonly { user: string }[], cluster: string): readonly Finding[] {
  if (locked.length === 0) return [];
  const names = locked.map(({ user }) => `'${user}'`).join(', ');
  const message = `The former application account ${names} is locked, because Secret ${cluster}-credentials names another user. If applications still need it, set username in that Secret to its name.`;
  return [{ type: 'ApplicationAccountLocked', status: 'True', reason: 'UsernameChanged', message }];
}
