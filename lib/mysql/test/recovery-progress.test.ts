import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { testSeed } from '../../../test/support/seed.ts';
import { RecoveryProgress } from '../src/server/recovery-progress.ts';

const READ = 'crash recovery has read';
const STEPS = [
  ['[InnoDB] InnoDB initialization has started.', null],
  ['[InnoDB] Starting to parse redo log at lsn = 1048576, whereas', null],
  [
    '[InnoDB] Doing recovery: scanned up to log sequence number 6291456',
    `${READ} 5 MiB of redo log`,
  ],
  ['[InnoDB] 40%', `${READ} 5 MiB of redo log and applied 40% of the current batch`],
  ['[InnoDB] InnoDB initialization has ended.', 'opening the tables'],
  ['[Server] Something else', 'opening the tables'],
];

test('the phase of a start follows its error log', () => {
  const progress = new RecoveryProgress(0);
  for (const [line, description] of STEPS) {
    progress.add(line);
    assert.equal(progress.description, description);
  }
});

test('truncated lines in any order give a plain description', () => {
  const seed = testSeed();
  const progress = new RecoveryProgress(0);
  for (let round = 0; round < 2_000; round += 1) {
    const [index, length] = createHash('sha256').update(`${seed} ${round}`).digest();
    progress.add(STEPS[index % STEPS.length][0].slice(0, length % 90));
    assert.match(progress.description ?? '', /^([a-z\d %]|MiB)*$/);
  }
});
