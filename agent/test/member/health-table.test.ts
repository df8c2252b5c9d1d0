import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { HealthTable } from '../../src/ha/cluster/health-table.ts';
import { aHealth } from '../core/builders.ts';

function aTable(): { table: HealthTable; pass(ms: number): void } {
  let now = 1_000;
  const table = new HealthTable({ monotonicMs: () => now, unixMs: () => now });
  return {
    table,
    pass: (ms) => {
      now += ms;
    },
  };
}

suite('the table of health reports', () => {
  test('an out-of-order report is ignored', () => {
    const { table, pass } = aTable();
    table.hear(aHealth({ sequence: 5, why: 'new' }));
    pass(100);
    table.hear(aHealth({ sequence: 4, why: 'old' }));
    assert.equal(table.of('A')?.health.why, 'new');
  });

  test('reports are accepted from an agent whose clock was set back before it started', () => {
    const { table, pass } = aTable();
    table.hear(aHealth({ sequence: 5_000, serving: 1 }));
    pass(1_000);
    table.hear(aHealth({ sequence: 10, mysqld: 'exited' }));
    assert.equal(table.of('A')?.health.mysqld, 'exited');
  });

  test('the time without service counts from the last report of serving', () => {
    const { table, pass } = aTable();
    table.hear(aHealth({ serving: 1 }));
    pass(300);
    assert.equal(table.notServingMs('A', 1), 300);
    table.hear(aHealth({ sequence: 2, serving: null }));
    pass(300);
    assert.equal(table.notServingMs('A', 1), 600);
    assert.equal(
      table.notServingMs('A', 2),
      600,
      'of an epoch never served: since this agent started',
    );
  });

  test('a disconnection counts from when it was first seen, and ends on reconnection', () => {
    const { table, pass } = aTable();
    assert.equal(table.disconnectedMs('A', false), 0);
    pass(70);
    assert.equal(table.disconnectedMs('A', false), 70);
    assert.equal(table.disconnectedMs('A', true), null);
    assert.equal(table.disconnectedMs('A', false), 0);
  });

  test('a subscriber is notified of every report until it unsubscribes', () => {
    const { table } = aTable();
    let heard = 0;
    const stop = table.subscribe(() => {
      heard += 1;
    });
    table.hear(aHealth());
    stop();
    table.hear(aHealth({ sequence: 2 }));
    assert.equal(heard, 1);
  });
});
