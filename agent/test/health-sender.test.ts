import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { MemberHealth } from '@radondb/api';
import { HealthSender } from '../src/ha/cluster/health-sender.ts';
import type { HealthTable } from '../src/ha/cluster/health-table.ts';
import { peersOf } from '../src/ha/cluster/peers-of.ts';

const HEALTH = { member: 'demo-0' } as MemberHealth;
const SILENT = { debug() {}, info() {}, warn() {}, error() {} };
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

suite('health of this member', () => {
  test('is not sent again to a member that left while a report was under way', async () => {
    const told: string[] = [];
    let delivered = (): void => {};
    const client = {
      health: async (peer: { name: string }) => {
        told.push(peer.name);
        await new Promise<void>((resolve) => (delivered = resolve));
      },
    };
    const config = { peers: [{ name: 'demo-1' }] };
    let epoch = 1;
    const sender = new HealthSender({
      peers: peersOf(config as never, client as never),
      names: () => config.peers.map(({ name }) => name),
      streams: { of: () => undefined },
      table: { hear() {} } as unknown as HealthTable,
      describe: () => ({ ...HEALTH, epoch }),
      log: SILENT,
    });
    sender.changed();
    await turn();
    epoch = 2;
    sender.changed();
    await turn();
    config.peers = [];
    // An unhandled rejection here would end the primary's agent during a scale-down.
    delivered();
    await turn();
    await turn();
    assert.deepEqual(told, ['demo-1']);
  });

  test('is sent at once only after a change that peers act on', async () => {
    const told: MemberHealth[] = [];
    let health = { ...HEALTH, epoch: 1, candidate: true, why: 'follows demo-1', sequence: 1 };
    const client = { health: async (_: unknown, said: MemberHealth) => void told.push(said) };
    const sender = new HealthSender({
      peers: peersOf({ peers: [{ name: 'demo-1' }] } as never, client as never),
      names: () => ['demo-1'],
      streams: { of: () => undefined },
      table: { hear() {} } as unknown as HealthTable,
      describe: () => health,
      log: SILENT,
    });
    const say = async (change: Partial<MemberHealth>): Promise<number> => {
      health = { ...health, ...change, sequence: health.sequence + 1 };
      sender.changed();
      await turn();
      await turn();
      return told.length;
    };
    assert.equal(await say({}), 1);
    assert.equal(await say({ why: 'promises epoch 2', executed: 'x:1-9' }), 1);
    assert.equal(await say({ serving: 1 }), 2);
    assert.equal(await say({ candidate: false, why: 'no data on this disk' }), 3);
    assert.equal(await say({ why: 'the clone failed' }), 4);
  });
});

test('a call to a removed member rejects instead of throwing', async () => {
  const peers = peersOf({ peers: [] }, {} as never);
  await assert.rejects(peers.health('demo-4', HEALTH), /has no member demo-4/);
  const options = { timeoutMs: 1, signal: AbortSignal.timeout(1_000) };
  await assert.rejects(peers.status('demo-4', options), /has no member demo-4/);
  await assert.rejects(peers.mark('demo-4', { epoch: 1 }, options), /has no member demo-4/);
});
