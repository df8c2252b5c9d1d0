import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { issueAuthority, issueLeaf } from '@radondb/kube/x509';
import { MemberConnections } from '../src/connections.ts';
import type { MemberTarget } from '../src/member-client.ts';

const authority = await issueAuthority('test');
const leaf = await issueLeaf(authority, 'operator/controller', []);
const identity = { ca: authority.certificate, certificate: leaf.certificate, key: leaf.key };

const aTarget = (cluster: string, change: Partial<MemberTarget> = {}): MemberTarget => ({
  cluster,
  member: 'a-0',
  host: '127.0.0.1',
  identity,
  ...change,
});

describe('connections to members', () => {
  test('are kept only for the most recently used clusters', async () => {
    const connections = new MemberConnections(2);
    const agents = new Map<string, unknown>();
    for (const name of ['a', 'b', 'c', 'b'])
      await connections.with(aTarget(name), async (agent) => {
        const known = agents.get(name);
        if (known !== undefined) assert.equal(agent, known, 'kept');
        agents.set(name, agent);
        await Promise.resolve();
      });
    assert.equal(connections.size, 2);
    await connections.with(aTarget('a'), async (agent) => {
      assert.notEqual(agent, agents.get('a'), 'the least recently used cluster was evicted');
      await Promise.resolve();
    });
    connections.close();
    assert.equal(connections.size, 0);
  });

  test('are kept for a busy cluster during a resync of the whole fleet', async () => {
    let nowMs = 0;
    const connections = new MemberConnections(2, () => nowMs);
    const agentOf = async (name: string): Promise<unknown> =>
      await connections.with(aTarget(name), async (agent) => await Promise.resolve(agent));
    const walk = async (): Promise<void> => {
      for (let n = 0; n < 10; n += 1) await agentOf(`resting-${nowMs + n}`);
      nowMs += 1_000;
    };
    const first = await agentOf('busy');
    await walk();
    const busy = await agentOf('busy');
    assert.notEqual(busy, first, 'nobody knew yet');
    for (let second = 0; second < 3; second += 1) {
      await walk();
      assert.equal(await agentOf('busy'), busy);
    }
    assert.equal(connections.size, 2);
    nowMs += 5_000;
    await walk();
    assert.notEqual(await agentOf('busy'), busy, 'it is no longer busy');
    connections.close();
  });

  test('are not evicted during a call', async () => {
    const connections = new MemberConnections(1);
    let closed = false;
    await connections.with(aTarget('a'), async (agent) => {
      const { destroy } = agent;
      agent.destroy = () => {
        closed = true;
        destroy.call(agent);
      };
      await connections.with(aTarget('b'), async () => await Promise.resolve());
      assert.equal(closed, false);
    });
    await connections.with(aTarget('c'), async () => await Promise.resolve());
    assert.equal(closed, true);
    assert.equal(connections.size, 1);
    connections.close();
  });

  test('are replaced when the member address or the certificate changes', async () => {
    const connections = new MemberConnections();
    const agentFor = async (change: Partial<MemberTarget>): Promise<unknown> =>
      await connections.with(aTarget('a', change), async (agent) => await Promise.resolve(agent));
    const first = await agentFor({});
    assert.equal(await agentFor({}), first);
    const moved = await agentFor({ host: '127.0.0.2' });
    assert.notEqual(moved, first);
    const other = await issueLeaf(authority, 'operator/controller', []);
    const renewed = { ...identity, certificate: other.certificate, key: other.key };
    assert.notEqual(await agentFor({ host: '127.0.0.2', identity: renewed }), moved);
    connections.close();
  });
});
