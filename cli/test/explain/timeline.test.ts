import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeStep } from '@radondb/api/status';
import { timelineLines } from '../../src/explain/timeline.ts';
import { silentTerminal } from '../run-cli.ts';

test('a switchover is told from the moment when clients were told to leave, each step with what it means', () => {
  const names = ['clientsLeft', 'shut', 'quiet', 'readOnly', 'targetHasAll', 'revoked', 'opened'];
  const lines = timelineLines(
    {
      ...{ epoch: 3, kind: 'switchover', cause: 'asked', from: 'demo-0', to: 'demo-1' },
      ...{ noticedAt: '2026-12-18T00:00:00Z', unavailableMs: 70 },
      steps: names.map((name, i) => ({ name, afterMs: 10 * (i + 1) })),
    },
    silentTerminal(),
  );
  assert.match(lines[0] ?? '', /demo-0 → demo-1 +70 ms without writes/);
  for (const [i, name] of names.entries())
    assert.match(
      lines[3 + i] ?? '',
      new RegExp(`^ +\\+${10 * (i + 1)} ms +10 ms [ █]+${describeStep(name)}$`),
    );
});
