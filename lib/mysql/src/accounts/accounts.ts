/**
 * Applies account and schema requests on the primary. Each round observes the server, plans the
 * missing statements and executes them, until the plan is empty. Every statement commits
 * separately, so after a failover the next request continues from the intermediate state. See
 * types.ts for the terms.
 */

import type {
  AccountProblem,
  AccountsAnswer,
  AccountsRequest,
  EnsureAccountRequest,
} from '@radondb/api';
import type { MoveOwnersRequest } from '@radondb/api/agent-protocol';
import { ADMINISTRATOR, KILL_SESSION, privilegeName } from '@radondb/api/v1';
import { type Clock, type Logger, Turn } from '@radondb/runtime';
import { protectionProblems } from './administrator.ts';
import { requestProblems } from './check-request.ts';
import { keepDefiners } from './definers.ts';
import { desiredAccounts, inServersCase } from './desired.ts';
import {
  AccountsTimeoutError,
  isTransient,
  NobodyAcknowledgesError,
  NotPrimaryError,
  READ_ONLY,
} from './errors.ts';
import { planKillProcedures } from './kill-procedures.ts';
import { lockOutGrantors, planLock } from './lock.ts';
import { planRestriction } from './marked.ts';
import { copyStatements } from './move-owners.ts';
import { observeAccounts, observeSchemas, serverCollation, type WriteSession } from './observe.ts';
import { fingerprintOf, isPasswordOf } from './password.ts';
import { oldPasswordUntil, planAccounts, planRelease } from './plan-account.ts';
import { type PolicyGaps, withEndedPolicies, withPolicy } from './plan-policy.ts';
import { planSchema, planSchemaRelease } from './plan-schema.ts';
import { namespaceOf } from './restored.ts';
import { requireAcknowledgers, StatementRun } from './statement-run.ts';
import type { ObservedAccount, Plan, Statement } from './types.ts';

/** A request normally needs three rounds: apply, record the password's digest, and verify. */
const MAX_ROUNDS = 6;
const MAX_TIMEOUT_MS = 60_000;

export interface AccountsOptions {
  /** Runs `work` in a session on this member's mysqld with binary logging enabled. */
  readonly write: <T>(
    options: { readonly what: string; readonly deadlineMs: number; readonly signal: AbortSignal },
    work: (session: WriteSession) => Promise<T>,
  ) => Promise<T>;
  /** The operator's own accounts. */
  readonly ownUsers: readonly string[];
  /** The user name of the cluster's application account, which no object can adopt. */
  readonly applicationUser: string;
  /** Whether `spec.readOnly` is set. Accounts then still change, and schemas do not. */
  readonly isReadOnly?: () => boolean;
  /** The members not known to protect the operator's accounts. They block a new administrator. */
  readonly unprotected?: () => readonly string[];
  readonly policyGaps?: () => PolicyGaps;
  /** The running members, and the other site, that have not executed a GTID set. */
  readonly lacking?: (gtids: string) => readonly string[];
  /** Whether a schema without a declared collation is created with `collation_server`. */
  readonly inheritsCollation?: boolean;
  readonly clock: Clock;
  readonly log: Logger;
  readonly onSessionsEnded?: (sessions: number) => void;
}

export class Accounts {
  readonly #options: AccountsOptions;
  readonly #turn = new Turn();

  constructor(options: AccountsOptions) {
    this.#options = options;
  }

  /**
   * Applies one request at a time. Invalid requests and conflicts are returned as `problems`.
   * @throws AccountsTimeoutError, NobodyAcknowledgesError, NotPrimaryError (the server became
   *   read-only), or the signal's reason
   */
  async apply(request: AccountsRequest, signal: AbortSignal): Promise<AccountsAnswer> {
    const problems = requestProblems(request, this.#options.ownUsers);
    if (problems.length > 0) return { ...EMPTY_ANSWER, problems };
    const { clock, write } = this.#options;
    const end = clock.monotonicMs() + Math.min(request.timeoutMs, MAX_TIMEOUT_MS);
    return await this.#turn.take(async () => {
      signal.throwIfAborted();
      const deadlineMs = end - clock.monotonicMs();
      if (deadlineMs <= 0) throw new AccountsTimeoutError();
      let result: AccountsAnswer | NobodyAcknowledgesError;
      try {
        result = await write({ what: 'MySQL', deadlineMs, signal }, (session) =>
          // Return this error, because throwing it would count as a failure of the session.
          this.#reconcile(session, request).catch((error: unknown) => {
            if (error instanceof NobodyAcknowledgesError) return error;
            throw error;
          }),
        );
      } catch (error) {
        throw translateError(error, signal);
      }
      if (result instanceof NobodyAcknowledgesError) throw result;
      return result;
    });
  }

  async #reconcile(session: WriteSession, original: AccountsRequest): Promise<AccountsAnswer> {
    const [settings] = await session.rows(
      'SELECT @@GLOBAL.lower_case_table_names AS lower_case, @@GLOBAL.partial_revokes AS partial_revokes',
    );
    if (Number(settings?.['partial_revokes']) !== 1)
      return { ...EMPTY_ANSWER, problems: [PARTIAL_REVOKES_OFF] };
    const request = inServersCase(original, Number(settings?.['lower_case']) !== 0);
    if (request.kind === 'moveOwners') return await this.#moveOwners(session, request);
    await this.#installKillProcedures(session, request);
    const run = new StatementRun(session, request);
    const passwords = new PasswordCheck();
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      const plan = await this.#observeAndPlan(session, request, passwords);
      if (plan.problems.length > 0) {
        this.#log(request, run);
        return { ...EMPTY_ANSWER, changes: run.changes, problems: plan.problems };
      }
      if (plan.statements.some(changesSchema) && this.#options.isReadOnly?.() === true)
        return { ...EMPTY_ANSWER, changes: run.changes, problems: [SCHEMA_WAITS] };
      if (run.isOver(plan.statements)) {
        this.#log(request, run);
        const done = run.problems.length === 0;
        const { warnings = [], oldPasswordUntilMs = null } = plan;
        const answer = { done, changes: run.changes, problems: run.problems, oldPasswordUntilMs };
        return warnings.length === 0 ? answer : { ...answer, warnings };
      }
      await run.execute(plan.statements);
    }
    this.#log(request, run);
    return { ...EMPTY_ANSWER, changes: run.changes, problems: [...run.problems, NOT_SETTLED] };
  }

  async #moveOwners(session: WriteSession, request: MoveOwnersRequest): Promise<AccountsAnswer> {
    const changes = await copyStatements(session, request.from, namespaceOf(request.owner.name));
    for (const statement of changes) {
      await requireAcknowledgers(session);
      await session.execute(statement);
    }
    this.#log(request, { changes });
    return { ...EMPTY_ANSWER, done: true, changes };
  }

  /** A cluster gets the procedures with the first account that may call them. */
  async #installKillProcedures(session: WriteSession, request: AccountsRequest): Promise<void> {
    if (request.kind !== 'ensureAccount') return;
    const privileges = request.grants.flatMap((grant) => grant.privileges.map(privilegeName));
    if (!privileges.includes(KILL_SESSION) && !privileges.includes(ADMINISTRATOR)) return;
    for (const statement of await planKillProcedures(session, this.#options.ownUsers)) {
      await requireAcknowledgers(session);
      await session.execute(statement);
    }
  }

  async #observeAndPlan(
    session: WriteSession,
    request: Exclude<AccountsRequest, MoveOwnersRequest>,
    passwords: PasswordCheck,
  ): Promise<PlanResult> {
    const { owner, kind } = request;
    switch (kind) {
      case 'ensureAccount': {
        const { user } = request;
        const observed = await observeAccounts(session, { user, uid: owner.uid });
        const { oldPasswordUntilMs = null, ...ensured } = await this.#planEnsure(
          request,
          observed,
          passwords,
        );
        const plan = await withPolicy(session, request, ensured, this.#options);
        return { ...(await this.#makeSafe(session, plan, observed)), oldPasswordUntilMs };
      }
      case 'releaseAccount': {
        const observed = await observeAccounts(session, { user: null, uid: owner.uid });
        const plan = planRelease(owner, request.policy, observed);
        const safe = await this.#makeSafe(session, plan, observed);
        return await withEndedPolicies(session, safe, owner.uid);
      }
      case 'lockAccount': {
        const plan = await planLock(session, request, this.#options.onSessionsEnded);
        return await withEndedPolicies(session, plan, owner.uid);
      }
      case 'restrictAccount':
        return await planRestriction(session, request);
      case 'ensureSchema': {
        const observed = await observeSchemas(session, request, owner.uid);
        const inherited = this.#options.inheritsCollation
          ? await serverCollation(session, request.charset)
          : null;
        return planSchema(request, observed, inherited);
      }
      case 'releaseSchema': {
        const observed = await observeSchemas(session, null, owner.uid);
        return planSchemaRelease(owner, request.policy, observed);
      }
    }
  }

  async #makeSafe(
    session: WriteSession,
    plan: Plan,
    observed: readonly ObservedAccount[],
  ): Promise<Plan> {
    const kept = await keepDefiners(session, plan, observed);
    return await lockOutGrantors(session, kept, observed, this.#options.onSessionsEnded);
  }

  async #planEnsure(
    request: EnsureAccountRequest,
    observed: readonly ObservedAccount[],
    passwords: PasswordCheck,
  ): Promise<PlanResult> {
    const withPassword = await Promise.all(
      observed.map(async (account) => ({
        ...account,
        isDeclaredPassword: await passwords.matches(
          request.password,
          account.mark?.fingerprint ?? null,
        ),
      })),
    );
    const desired = desiredAccounts(request, await passwords.fingerprint(request.password));
    const { clock, applicationUser } = this.#options;
    const requested = request.adopt === true ? 'requested' : 'not-requested';
    const adoption = request.user === applicationUser ? 'forbidden' : requested;
    const plan = planAccounts(request.owner, desired, withPassword, clock.unixMs(), adoption);
    const problems = protectionProblems(plan.statements, this.#options.unprotected?.() ?? []);
    if (problems.length > 0) return { statements: [], problems };
    return { ...plan, oldPasswordUntilMs: oldPasswordUntil(desired, observed) };
  }

  #log(request: AccountsRequest, run: Pick<StatementRun, 'changes'>): void {
    if (run.changes.length === 0) return;
    const fields = { kind: request.kind, owner: request.owner.name, changes: run.changes };
    this.#options.log.info(fields, 'accounts changed');
  }
}

interface PlanResult extends Plan {
  readonly oldPasswordUntilMs?: number | null;
}

const EMPTY_ANSWER: AccountsAnswer = {
  done: false,
  changes: [],
  problems: [],
  oldPasswordUntilMs: null,
};

const PARTIAL_REVOKES_OFF: AccountProblem = {
  code: 'FAILED',
  field: '',
  message:
    'the server runs with partial_revokes=OFF, where a grant on * would include the system tables: remove that setting and restart it',
};

const SCHEMA_WAITS: AccountProblem = {
  code: 'WAITING',
  field: 'schema',
  message: 'cannot be created, altered or dropped while spec.readOnly of the cluster is true',
};

function changesSchema(statement: Statement): boolean {
  return ['createSchema', 'alterSchema', 'dropSchema'].includes(statement.do);
}

const NOT_SETTLED: AccountProblem = {
  code: 'FAILED',
  field: '',
  message:
    'the accounts keep changing after they are set: check whether something else modifies them',
};

/** Caches password hashes for one request, because hashing is deliberately slow. */
class PasswordCheck {
  readonly #known = new Map<string, Promise<boolean>>();
  #fingerprint: Promise<string> | null = null;

  async matches(password: string, fingerprint: string | null): Promise<boolean> {
    if (fingerprint === null) return false;
    return await this.#known.getOrInsertComputed(fingerprint, () =>
      isPasswordOf(password, fingerprint),
    );
  }

  async fingerprint(password: string): Promise<string> {
    this.#fingerprint ??= fingerprintOf(password);
    return await this.#fingerprint;
  }
}

function translateError(error: unknown, signal: AbortSignal): unknown {
  if (signal.aborted) return signal.reason;
  if (!(error instanceof Error) || !('code' in error)) return error;
  const errno = 'errno' in error && typeof error.errno === 'number' ? error.errno : null;
  if (errno === READ_ONLY) return new NotPrimaryError(null);
  const isTimeout = error.code === 'MYSQL_UNREACHABLE' || (errno !== null && isTransient(errno));
  return isTimeout ? new AccountsTimeoutError({ cause: error }) : error;
}
