/** The conditions and events of the check of a cluster's accounts. Pure. */
import type { MarkedAccount } from '@radondb/api/agent-protocol';
import type { ConditionDraft } from '@radondb/api/status';
import { nameList } from '@radondb/runtime';
import { type Decision, namespaceOf } from './plan.ts';

export const SWEEP_REASONS = Object.freeze({
  accountsLocked: 'AccountsLocked',
  notEnforced: 'NotEnforced',
  checkFailed: 'CheckFailed',
  userMissing: 'MysqlUserMissing',
});

export const SWEEP_EVENT_REASONS = Object.freeze({
  locked: 'AccountLocked',
  unlocked: 'AccountUnlocked',
  revoked: 'GrantsRevoked',
});

const [R, E] = [SWEEP_REASONS, SWEEP_EVENT_REASONS];

export interface SweepEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: (typeof E)[keyof typeof E];
  readonly note: string;
}

export function eventsOf({
  account,
  lock,
  revoke,
  withdrawBinlog,
}: Decision): readonly SweepEvent[] {
  const events: SweepEvent[] = [];
  const who = describe(account);
  if (lock?.locked === true)
    events.push({ type: 'Warning', reason: E.locked, note: `Locked ${who}: ${lock.why}` });
  if (lock?.locked === false)
    events.push({ type: 'Normal', reason: E.unlocked, note: `Unlocked ${who}: ${lock.why}` });
  if (revoke.length > 0) {
    const note = `Revoked the privileges of ${who} on ${nameList(revoke)}: namespace ${namespaceOf(account.owner.name)} neither owns nor shares them`;
    events.push({ type: 'Warning', reason: E.revoked, note });
  }
  if (withdrawBinlog === true) {
    const note = `Revoked the binlog access of ${who}: no MysqlUser declares it`;
    events.push({ type: 'Normal', reason: E.revoked, note });
  }
  return events;
}

/** There are none while every account has its MysqlUser or was retained. */
export function conditionsOf(decisions: readonly Decision[]): readonly ConditionDraft[] {
  const named = (report: Decision['report']): string =>
    nameList(decisions.filter((it) => it.report === report).map((it) => describe(it.account)));
  const [locked, unclaimed, unenforced] = [
    named('locked'),
    named('unclaimed'),
    named('unenforced'),
  ];
  const conditions: ConditionDraft[] = [];
  const ofLocked =
    locked === ''
      ? ''
      : `These accounts are locked, because their MysqlUser is missing or their namespace is not allowed: ${locked}.`;
  if (unenforced !== '') {
    const message = `These accounts have access that spec.accounts does not allow, and keep it because they come from a namespace that the operator does not manage, another site, an earlier MysqlCluster or an earlier release of the operator: ${unenforced}. Allow that access, or create a MysqlUser for each. ${ofLocked}`;
    conditions.push(notChecked(R.notEnforced, message.trimEnd()));
  } else if (locked !== '')
    conditions.push({
      type: 'AccountsChecked',
      status: 'True',
      reason: R.accountsLocked,
      message: ofLocked,
    });
  if (unclaimed !== '') {
    const message = `These accounts have no MysqlUser, and can still log in: ${unclaimed}. Create the MysqlUser that is shown for each. To drop an account, then delete its MysqlUser.`;
    conditions.push({ type: 'AccountsUnclaimed', status: 'True', reason: R.userMissing, message });
  }
  return conditions;
}

export function checkFailed(why: string): ConditionDraft {
  return notChecked(R.checkFailed, `Cannot check the accounts against spec.accounts: ${why}`);
}

function notChecked(reason: string, message: string): ConditionDraft {
  return { type: 'AccountsChecked', status: 'False', reason, message };
}

function describe({ user, host, owner }: MarkedAccount): string {
  return `'${user}'@'${host}' (${owner.name})`;
}
