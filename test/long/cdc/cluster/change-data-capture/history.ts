/** Checks of the changes that a consumer has delivered. */
import assert from 'node:assert/strict';

/**
 * Applies the changes to empty tables and returns the rows by table, ordered by `id`. Each change
 * must find the row that it had on the primary, so a gap, a wrong order or a transaction that was
 * later rolled back fails. Delivery is at least once: repeated changes are skipped and counted.
 */
export function replay(changes) {
  const tables = {};
  const seen = new Set();
  const first = changes.filter((change) => {
    const text = JSON.stringify(change);
    return !seen.has(text) && seen.add(text);
  });
  for (const { table, before, after, gtid } of first) {
    tables[table] ??= new Map();
    const rows = tables[table];
    const { id } = after ?? before;
    assert.deepEqual(before, rows.get(id) ?? null, `${table} ${id} before ${gtid}`);
    if (after === null) rows.delete(id);
    else rows.set(id, after);
  }
  const rowsOf = (table: string) =>
    [...(tables[table]?.values() ?? [])].sort((a, b) => a.id - b.id);
  return { first, rowsOf, repeated: changes.length - first.length };
}

/** Every acknowledged insert was delivered, and after all that were acknowledged before it began. */
export function assertInsertsInOrder(changes, operations): number {
  const acknowledged = new Map(
    operations
      .filter(({ op, outcome }) => op.kind === 'insert' && outcome === 'ok')
      .map((operation) => [operation.op.key, operation]),
  );
  const count = acknowledged.size;
  let latestStartNs = 0;
  for (const { table, op, after } of changes) {
    const insert = table === 'entries' && acknowledged.get(after.k);
    if (!insert) continue;
    acknowledged.delete(after.k);
    if (op === 'r') continue;
    assert.ok(insert.completedAtNs >= latestStartNs, `Entry ${after.k} is out of order`);
    latestStartNs = Math.max(latestStartNs, insert.invokedAtNs);
  }
  assert.deepEqual([...acknowledged.keys()], [], 'Acknowledged entries are missing');
  return count;
}
