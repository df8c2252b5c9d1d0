import { checkSet, type SetVerdict } from '@radondb/mysql/checker';
import { type BankState, type BankVerdict, checkBank, isBankSound } from './bank-checker.ts';
import { type CounterVerdict, checkCounters } from './counter-checker.ts';
import { checkLists, type ListVerdict } from './list-checker.ts';
import { isSetSound } from './measures.ts';
import { compareMembers, type MemberContent, type MemberDifference } from './member-checker.ts';
import type { CounterValue, ListContent, Operation, RegisterValue } from './operation.ts';
import { checkRegisters, type RegisterVerdict } from './register-checker.ts';

/** What is there when everything has ended and every replica has caught up. */
export interface FinalState {
  /** Keys of the set, each as often as it is there, from the primary. */
  readonly keys: readonly number[];
  readonly counters: readonly CounterValue[];
  readonly bank: BankState;
  readonly lists: readonly ListContent[];
  readonly registers: readonly RegisterValue[];
  readonly primary: MemberContent;
  readonly replicas: readonly MemberContent[];
  /** Members that could not be compared, and why. */
  readonly unread: readonly UnreadMember[];
}

export interface UnreadMember {
  readonly member: string;
  readonly why: string;
}

export interface Verdict {
  readonly set: SetVerdict;
  readonly counters: CounterVerdict;
  readonly bank: BankVerdict;
  readonly lists: ListVerdict;
  readonly registers: RegisterVerdict;
  readonly differences: readonly MemberDifference[];
  readonly unread: readonly UnreadMember[];
}

/** Judges a whole run. */
export function judge(
  operations: readonly Operation[],
  final: FinalState,
  initialBalance: number,
): Verdict {
  const inserts = operations.flatMap(({ op, outcome }) =>
    op.kind === 'insert' ? [{ key: op.key, outcome }] : [],
  );
  return {
    set: checkSet(inserts, final.keys),
    counters: checkCounters(operations, final.counters),
    lists: checkLists(operations, final.lists),
    registers: checkRegisters(operations, final.registers),
    bank: checkBank(operations, final.bank, initialBalance),
    differences: compareMembers(final.primary, final.replicas),
    unread: final.unread,
  };
}

/**
 * What must not be, one sentence each; empty when the run is sound. Stale reads by others than the
 * writer are not among them: the lease bounds those and does not forbid them (I7).
 */
export function violations(verdict: Verdict): readonly string[] {
  const { set, counters, bank, lists, registers, differences, unread } = verdict;
  const found: string[] = [];
  const say = (count: number, what: string): void => {
    if (count > 0) found.push(`${count} ${what}`);
  };
  if (!isSetSound(set)) {
    say(set.lost.length, `acknowledged inserts lost, such as ${sample(set.lost)}`);
    say(
      set.duplicates.length,
      `keys present twice, such as ${sample(set.duplicates.map((d) => d.key))}`,
    );
    say(set.phantoms.length, `phantom keys, such as ${sample(set.phantoms.map((p) => p.key))}`);
  }
  say(counters.lost.length, 'counters below their acknowledged increments');
  say(counters.excess.length, 'counters above all their increments');
  const own = counters.anomalies.filter((anomaly) => anomaly.own || anomaly.kind === 'ahead');
  say(own.length, "reads that miss the reader's own writes, go backwards or run ahead");
  say(lists.lost.length, `acknowledged appends lost, such as ${sample(lists.lost)}`);
  say(lists.duplicates.length, 'items appended twice');
  say(lists.phantoms.length, `phantom items, such as ${sample(lists.phantoms)}`);
  say(lists.reordered.length, 'items behind others that were begun after their end');
  say(lists.impossible.length, 'reads of lists that no order explains');
  say(lists.backwards.length, 'reads of lists that go backwards');
  say(
    lists.stale.filter(({ own }) => own).length,
    "reads of lists that miss the reader's own appends",
  );
  say(registers.lost.length, `acknowledged swaps lost, such as ${sample(registers.lost)}`);
  say(registers.forks.length, `values swapped twice, such as ${sample(registers.forks)}`);
  say(registers.phantoms.length, `phantom values, such as ${sample(registers.phantoms)}`);
  say(registers.reordered.length, 'swaps of a value that was written only later');
  say(registers.impossible.length, 'reads of registers that no order explains');
  say(registers.backwards.length, 'reads of registers that go backwards');
  say(
    registers.stale.filter(({ own }) => own).length,
    "reads of registers that miss the reader's own swaps",
  );
  if (!isBankSound(bank)) {
    say(bank.brokenSums.length, 'reads of the bank with a wrong sum');
    if (bank.finalSum !== null) found.push(`the bank's final sum is ${bank.finalSum}`);
    say(
      bank.transfers.lost.length,
      `acknowledged transfers lost, such as ${sample(bank.transfers.lost)}`,
    );
    say(bank.transfers.duplicates.length, 'transfers present twice');
    say(bank.transfers.phantoms.length, 'phantom transfers');
    say(bank.altered.length, 'altered transfers');
    say(bank.unbalanced.length, 'accounts that differ from their ledger');
  }
  for (const { member, table, rows, primaryRows } of differences) {
    found.push(
      `${member} differs from the primary in ${table} (${rows} rows, primary ${primaryRows})`,
    );
  }
  for (const { member, why } of unread) found.push(`${member} could not be compared: ${why}`);
  return found;
}

function sample(keys: readonly number[]): string {
  return keys.slice(0, 5).join(', ');
}
