import { createInterface } from 'node:readline/promises';
import { NotDoneError } from './exit-codes.ts';

export function canConfirm(): boolean {
  return process.stdin.isTTY === true && process.stderr.isTTY === true;
}

/** Asks only in a terminal, so scripts continue. @throws NotDoneError unless the answer is yes */
export async function confirm(question: string): Promise<void> {
  if (!canConfirm()) return;
  using questions = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await questions.question(`${question} [y/N] `);
  if (!/^y(es)?$/i.test(answer.trim())) throw new NotDoneError('Nothing was changed');
}
