/** Lag is measured against the primary's reports, because mysqld knows only what it received. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { excessLagOf, isFreshEnough, lagOf, updateLag } from '../../src/ha/member/replica/lag.ts';
import { isReadable } from '../../src/ha/member/report/describe.ts';
import { aHealth, elect, found, gtids, open, revoke } from '../core/builders.ts';
import { aMember, eventually } from './fakes/a-member.ts';

suite('the lag of a replica', () => {
  test('is unknown after a restart until it catches up, and then includes unreceived writes', async (t) => {
    const harness = await aMember(t, {
      name: 'C',
      log: [found('A', 'B', 'C'), revoke(1), elect(1, 'A'), open(1)],
    });
    const { server, context, reaches } = harness;
    await reaches('following');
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
    const measure = async (executed: string): Promise<number | null> => {
      nowMs += 500;
      const seen = await server.sql.observe();
      const source = { host: 'a', port: 1 };
      context.observed.observation = {
        ...seen,
        source,
        receiver: 'ON',
        applierRunning: true,
        lagMs: 0,
        executed: gtids(executed),
      };
      updateLag(replica);
      return lagOf(replica);
    };
    assert.equal(await measure('1:1-10'), null);
    assert.equal(isFreshEnough(replica), false, 'an unknown lag must not count as fresh');
    for (let round = 0; round < 6; round += 1) assert.equal(await measure('1:1-500'), null);
    assert.equal(isReadable(replica), false);
    written = gtids('1:1-2000');
    await measure('1:1-900');
    assert.equal(isFreshEnough(replica), true, 'it has what was written a moment ago');
    for (let round = 0; round < 80; round += 1) await measure('1:1-900');
    assert.ok((lagOf(replica) ?? 0) >= 39_000, 'the lag grows while nothing is applied');
    assert.equal(isFreshEnough(replica), false);
    await measure('1:1-2000');
    assert.equal(lagOf(replica), 0);
  });

  test('does not include the difference between its clock and that of the primary', async (t) => {
    const log = [found('A', 'B', 'C'), revoke(1), elect(1, 'A'), open(1)];
    const { server, context, reaches } = await aMember(t, { name: 'C', log });
    await reaches('following');
    const seen = {
      ...(await server.sql.observe()),
      source: {},
      receiver: 'ON',
      applierRunning: true,
    };
    let [nowMs, written] = [1_000, 100];
    const report = () =>
      aHealth({ member: 'A', serving: 1, executed: String(gtids(`1:1-${written}`)) });
    const replica = {
      ...context,
      clock: { monotonicMs: () => nowMs },
      config: { ...context.config, maxLagMs: 30_000 },
      health: { of: () => ({ health: report(), heardAtMs: nowMs }) },
    };
    const measure = (applied: number, lagMs: number) => {
      nowMs += 200;
      written += 1;
      context.observed.observation = { ...seen, lagMs, executed: gtids(`1:1-${applied}`) };
      updateLag(replica);
      return lagOf(replica);
    };
    for (let round = 0; round < 3; round += 1) measure(written, 0);
    assert.equal(measure(written, 45_005), 200);
    assert.equal(isFreshEnough(replica), true);
    // Pool warming and the search for blocking sessions read the observation.
    assert.equal(context.observed.observation?.lagMs, 200);
    assert.equal(measure(written, 5), 5);
    const stuck = written - 1;
    for (let round = 0; round < 200; round += 1) measure(stuck, 45_000 + 200 * round);
    assert.equal(lagOf(replica), 40_200, 'real lag still counts');
    assert.equal(isFreshEnough(replica), false);
  });

  test('stays an hour through a change of primary', async (t) => {
    const { context, server, reaches } = await aMember(t, {
      name: 'C',
      log: [found('A', 'B', 'C'), revoke(1), elect(1, 'A'), open(1)],
    });
    await reaches('following');
    const replicating = { source: {}, receiver: 'ON', applierRunning: true };
    const seen = { ...(await server.sql.observe()), ...replicating, executed: gtids('1:1-100') };
    const { state } = context.cluster;
    let nowMs = 0;
    const measure = (atMs, primary, serving, written) => {
      const health = aHealth({
        member: primary,
        serving,
        executed: String(gtids(`1:1-${written}`)),
      });
      const replica = {
        ...context,
        clock: { monotonicMs: () => nowMs },
        config: { ...context.config, maxLagMs: 30_000 },
        cluster: { state: { ...state, lineage: [{ ...state.lineage.at(-1), primary }] } },
        health: { of: () => ({ health, heardAtMs: nowMs }) },
      };
      nowMs = atMs;
      context.observed.observation = { ...seen, lagMs: atMs };
      updateLag(replica);
      return [lagOf(replica), isFreshEnough(replica)];
    };
    for (const atMs of [0, 1]) measure(atMs, 'A', 1, 100);
    assert.deepEqual(measure(3_600_000, 'A', 1, 200), [3_599_999, false]);
    measure(3_600_500, 'B', null, 200);
    assert.deepEqual(measure(3_601_000, 'B', 2, 200), [3_600_999, false]);
  });

  test('that is delayed by an hour is measured within 4%, and so is its excess', async (t) => {
    const { context, server, reaches } = await aMember(t);
    await reaches('following');
    const seen = { ...(await server.sql.observe()), source: {}, lagMs: null };
    // The primary commits one transaction a second.
    let second = 0;
    const written = (at: number) => gtids(`1:1-${at + 10_000}`);
    const report = () => aHealth({ serving: 1, executed: String(written(second)) });
    const settings = { readers: [{ name: 'R', delaySeconds: 3_600 }] };
    const reader = {
      ...context,
      config: { ...context.config, member: 'R' },
      cluster: { state: { ...context.cluster.state, settings } },
      clock: { monotonicMs: () => second * 1_000 },
      health: { of: () => ({ health: report(), heardAtMs: second * 1_000 }) },
    };
    const run = (untilSecond: number, behind: number, check = () => {}) => {
      for (; second < untilSecond; second += 5) {
        context.observed.observation = { ...seen, executed: written(second - behind) };
        updateLag(reader);
        check();
      }
    };
    const within = (ms, least, most) =>
      assert.ok(ms >= least * 1_000 && ms <= most * 1_000, `${ms} ms`);
    run(8_000, 3_600, () => assert.equal(excessLagOf(reader), 0));
    run(12_000, 3_600, () => within(lagOf(reader), 3_600, 3_744));
    run(12_500, 4_000);
    run(20_000, 4_000, () => within(excessLagOf(reader), 240, 400));
    assert.ok(context.replicaState.primaryReports.length < 40);
    assert.equal(excessLagOf(context), null);
  });
});
