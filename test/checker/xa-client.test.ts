import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkSet } from '@radondb/mysql/checker';
import { FakeCluster } from '../chaos/fake-cluster.ts';
import { TallyCounter } from '../chaos/tally.ts';
import { waitUntil } from '../chaos/wait.ts';
import { XaClient } from '../chaos/xa-client.ts';
import { History } from './history.ts';

const DEADLINE_MS = 20_000;

/** Writes until `isEnough`, and ends. */
async function write(
  cluster: FakeCluster,
  isEnough: (history: History) => Promise<unknown>,
): Promise<History> {
  const history = new History(() => performance.now() * 1e6);
  const tally = new TallyCounter();
  const client = new XaClient({
    ...{ history, tally, database: cluster, process: 1, everyMs: 1, patienceMs: 30 },
    deadlines: { connectMs: 1_000, statementMs: 1_000 },
    keys: (_process, index) => index,
  });
  const ending = new AbortController();
  const running = client.run(ending.signal);
  await isEnough(history);
  ending.abort();
  await running;
  return history;
}

async function acknowledged(history: History, count: number): Promise<void> {
  const ok = (): number => history.operations().filter(({ outcome }) => outcome === 'ok').length;
  const signal = AbortSignal.timeout(DEADLINE_MS);
  assert.ok(await waitUntil(() => ok() >= count, { deadlineMs: DEADLINE_MS, signal }));
}

function lostOf(history: History, cluster: FakeCluster): readonly number[] {
  const inserts = history
    .operations()
    .flatMap(({ op, outcome }) => (op.kind === 'insert' ? [{ key: op.key, outcome }] : []));
  return checkSet(inserts, cluster.rows).lost;
}

describe('a writer of XA transactions', () => {
  it('brings everything to an end, also beyond a change of primary', async () => {
    const cluster = new FakeCluster();
    const history = await write(cluster, async (so) => {
      await acknowledged(so, 10);
      await cluster.switchover();
      await acknowledged(so, 20);
    });
    assert.equal(cluster.prepared.size, 0);
    assert.deepEqual(lostOf(history, cluster), []);
  });

  it('counts what was prepared with an OK as acknowledged', async () => {
    const cluster = new FakeCluster();
    const forgets = new Promise<void>((resolve) => {
      cluster.prepared.add = () => {
        resolve();
        return cluster.prepared;
      };
    });
    const history = await write(cluster, async () => await forgets);
    assert.equal(lostOf(history, cluster).length, 1);
  });
});
