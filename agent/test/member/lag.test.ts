/** How old what a replica shows is, by what its primary says that it has: the server itself knows only of what it has received. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { isReadable } from '../../src/member/describe.ts';
import { isFreshEnough, lagOf, noteReplicating } from '../../src/member/lag.ts';
import { aHealth, elect, found, gtids, open, revoke } from '../core/builders.ts';
import { aMember, eventually } from './fakes/a-member.ts';

suite('the lag of a replica', () => {
  test('that has come back and has received nothing yet is unknown, not 0; then it is what it has missed', async (t) => {
    const harness = await aMember(t, {
      name: 'C',
      log: [found('A', 'B', 'C'), revoke(1), elect(1, 'A'), open(1)],
    });
    const { server, context, rests } = harness;
    await rests('following');
    await eventually('readable', () => !server.offline);
    let nowMs = 1_000;
    let written = gtids('1:1-900');
    const replica = {
      ...context,
      clock: { ...context.clock, monotonicMs: () => nowMs },
      config: { ...context.config, maxLagMs: 30_000 },
      health: {
        of: (member: string) =>
          member === 'A'
            ? {
                health: { ...aHealth({ member, serving: 1 }), executed: written.toString() },
                heardAtMs: nowMs - 100,
              }
            : null,
      },
    };
    const look = async (executed: string): Promise<number | null> => {
      nowMs += 500;
      const seen = await server.sql.observe();
      const source = { host: 'a', port: 1 };
      context.memory.mysqld.observation = {
        ...{ ...seen, source, receiver: 'ON', applierRunning: true, lagMs: 0 },
        executed: gtids(executed),
      };
      noteReplicating(replica);
      return lagOf(replica);
    };
    assert.equal(await look('1:1-10'), null);
    assert.equal(isFreshEnough(replica), false, 'nobody reads ten minutes old data there');
    for (let looks = 0; looks < 6; looks += 1) assert.equal(await look('1:1-500'), null);
    assert.equal(isReadable(replica), false);
    written = gtids('1:1-2000');
    await look('1:1-900');
    assert.equal(isFreshEnough(replica), true, 'it has what was written a moment ago');
    for (let looks = 0; looks < 80; looks += 1) await look('1:1-900');
    assert.ok((lagOf(replica) ?? 0) >= 39_000, 'as old as what it has');
    assert.equal(isFreshEnough(replica), false);
    await look('1:1-2000');
    assert.equal(lagOf(replica), 0);
  });
});
