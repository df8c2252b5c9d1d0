import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { eventually } from '../../test/support/wait.ts';
import { AddressBook } from '../src/ha/cluster/address-book.ts';
import { PeerGuard } from '../src/ha/cluster/peer-guard.ts';
import { aConfig, SILENT } from './member/fakes/a-member.ts';

const [HOME, ELSEWHERE, MESH] = ['10.0.0.2', '10.9.0.2', '127.0.0.6'];
const never = () => new Promise<never>(() => {});

/** The guard of A. No socket is opened. An agent of 0.4.0 has no instance. */
function aGuard(t: TestContext, real: string | undefined) {
  const world = {
    dns: HOME as string | null,
    agents: new Map([[HOME, real]]),
    nowMs: 0,
    calls: 0,
    replaced: 0,
  };
  const book = new AddressBook({ ask: async () => world.dns ?? (await never()) });
  book.heard('B', HOME);
  const config = aConfig('A');
  const warn = t.mock.fn();
  const guard = new PeerGuard({
    config: { ...config, peers: config.peers.map((it) => ({ ...it, host: it.name })) },
    instance: 'c/self',
    book,
    health: { of: () => ({ heardAtMs: 0 }) },
    clock: { monotonicMs: () => world.nowMs },
    log: { ...SILENT, warn },
    async identify({ host }) {
      world.calls += 1;
      if (!world.agents.has(host)) await never();
      const instance = world.agents.get(host);
      if (instance === undefined) throw Object.assign(new Error('404'), { code: 'NOT_FOUND' });
      return { instance };
    },
    onReplaced: () => (world.replaced += 1),
  });
  const admits = (instance: string | undefined, remoteAddress: string, member = 'B') =>
    guard.admits({ member, instance, socket: { remoteAddress, localAddress: '10.0.0.1' } });
  const fail = () => Object.assign(world, { agents: new Map(), nowMs: 5_000 });
  return { world, book, guard, warn, admits, fail };
}

describe('one process for each member (I15)', () => {
  for (const real of ['c/real', undefined]) {
    for (const copy of ['c/copy', undefined]) {
      const pair = `${copy ?? '0.4.0'} beside ${real ?? '0.4.0'}`;
      test(`${pair} is refused, even if it calls first or the member fails`, async (t) => {
        const { world, book, guard, warn, admits, fail } = aGuard(t, real);
        assert.equal(await admits(copy, ELSEWHERE), false);
        assert.equal(await admits(real, `::ffff:${HOME}`), true);
        assert.equal(world.calls, 1);
        fail();
        assert.equal(await admits('c/restarted-copy', ELSEWHERE), false);
        assert.equal(book.of('B'), HOME);
        assert.equal(warn.mock.callCount(), 1);
        assert.match(guard.findings()[0].message, /B at 10\.9\.0\.2/);
        world.nowMs += 60_000;
        assert.deepEqual(guard.findings(), []);
      });

      test(`${pair} is told apart in a mesh if either has an instance`, async (t) => {
        const { admits } = aGuard(t, real);
        assert.equal(await admits(real, MESH), true);
        assert.equal(await admits(copy, MESH), real === copy);
      });
    }
  }

  for (const [from, to] of [
    [HOME, ELSEWHERE],
    [MESH, MESH],
  ])
    test(`X14: a replacement from ${to} wins over a pod that answers when DNS names it`, async (t) => {
      const { world, book, admits } = aGuard(t, 'c/old');
      await admits('c/old', from);
      world.agents.set(ELSEWHERE, 'c/new');
      assert.equal(await admits('c/new', to), false);
      world.dns = ELSEWHERE;
      await eventually('it wins', () => admits('c/new', to));
      assert.equal(await admits('c/old', from), false);
      assert.deepEqual([book.of('B'), world.replaced], [ELSEWHERE, 1]);
    });

  for (const dns of [HOME, null])
    test(`a pod that moved is admitted although DNS ${dns ? 'is stale' : 'hangs'}`, async (t) => {
      const { world, book, guard, admits, fail } = aGuard(t, 'c/old');
      await admits('c/old', HOME);
      fail();
      world.dns = dns;
      assert.equal(await admits('c/new', ELSEWHERE), true);
      assert.deepEqual(guard.findings(), []);
      world.agents.set(ELSEWHERE, 'c/new');
      assert.equal(await admits('c/copy', '10.9.9.9'), false);
      assert.equal(book.of('B'), ELSEWHERE);
    });

  test('a member takes its place back from a copy that started while it was down', async (t) => {
    const { world, book, admits, fail } = aGuard(t, 'c/real');
    fail();
    assert.equal(await admits('c/copy', ELSEWHERE), true);
    world.agents.set(ELSEWHERE, 'c/copy').set(HOME, 'c/real');
    assert.equal(await admits('c/real', HOME), true);
    assert.equal(await admits('c/copy', ELSEWHERE), false);
    assert.deepEqual([book.of('B'), world.replaced], [HOME, 1]);
  });

  test('a member may connect through NAT, or from its other IP family', async (t) => {
    assert.equal(await aGuard(t, 'c/real').admits('c/real', ELSEWHERE), true);
    assert.equal(await aGuard(t, undefined).admits(undefined, 'fd00::2'), true);
  });

  test('a copy of this member and another cluster are reported, but a recovery is not', async (t) => {
    const { guard, admits } = aGuard(t, 'c/real');
    assert.equal(await admits('c/self', '10.0.0.1', 'A'), true);
    assert.equal(await admits('c.1/real', HOME), false);
    assert.deepEqual(guard.findings(), []);
    assert.equal(await admits(undefined, ELSEWHERE, 'A'), false);
    assert.equal(await admits('other/real', HOME), false);
    assert.match(guard.findings()[0].message, /A at 10\.9\.0\.2, B at 10\.0\.0\.2/);
  });
});
