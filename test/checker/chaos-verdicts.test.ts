import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { FakeCluster, type Misbehaviour } from '../chaos/fake-cluster.ts';
import { type FaultKind, PACE, planFaults } from '../chaos/fault-plan.ts';
import { whatIsMissing } from '../chaos/programs.ts';
import { describeRun, failures, type ReportInput } from '../chaos/report.ts';
import { runChaos } from '../chaos/runner.ts';
import { seededRandom } from './random.ts';

const SEED = 11;
const MACHINE = { cores: 2, load1: 0, stealTicks: 0, allTicks: 1, fsyncP50Ms: 1, fsyncP99Ms: 1 };

async function run(
  kinds: readonly FaultKind[],
  misbehaviours: readonly Misbehaviour[] = [],
  meddle = async (_: FakeCluster): Promise<unknown> => null,
): Promise<{ readonly report: ReportInput; readonly cluster: FakeCluster }> {
  const cluster = new FakeCluster(misbehaviours);
  // Long enough for another member to be opened meanwhile.
  const pace = { ...PACE, waitMs: [20, 40], stopMs: [400, 500] } as const;
  const result = await runChaos(
    {
      ...{
        members: 3,
        clients: 2,
        xaClients: 0,
        rate: 200,
        random: seededRandom(SEED),
        warmUpWrites: 5,
      },
      ...{ healDeadlineMs: 10_000, lookEveryMs: 5, budgetMs: 60_000, limitMs: 60_000 },
      faults: planFaults({ seed: SEED, kinds, pace, count: kinds.length }),
      minimumFaults: 1,
    },
    {
      cluster,
      database: cluster,
      print: () => undefined,
      signal: new AbortController().signal,
      beforeFault: async () => void (await meddle(cluster)),
    },
  );
  const machine = { start: MACHINE, end: MACHINE };
  return { cluster, report: { seed: SEED, startedAt: '', result, minimumFaults: 1, machine } };
}

const text = (report: ReportInput): string => failures(report).join('\n');

describe('a run fails', () => {
  it('for a commit that waited for nobody', async () => {
    const { report } = await run([]);
    const monitors = { ...report.result.monitors, unsafeCommits: 2 };
    const unsafe = { ...report, isShort: true, result: { ...report.result, monitors } };
    assert.doesNotMatch(text(report), /acknowledgement/);
    assert.match(text(unsafe), /2 commits did not wait for an acknowledgement/);
  });

  it('for a failover that no fault explains, unless it is a short one', async () => {
    const { report: restless } = await run(['kill-both'], [], (it) => it.switchover());
    assert.match(text(restless), /1 failovers that no fault explains/);
    assert.deepEqual(failures({ ...restless, isShort: true }), []);
  });

  it('for a former primary that goes on acknowledging', async () => {
    const { report } = await run(['isolate-primary'], ['leaves-the-old-side-open']);
    assert.match(
      text({ ...report, isShort: true }),
      /demo-0 acknowledged \d+ writes after another/,
    );
    assert.match(describeRun(report), /old side: [1-9]\d* writes acknowledged after/);
  });

  it('for one that goes on letting readers in, unless it is a short one', async () => {
    const { report } = await run(['isolate-primary']);
    const [fault] = report.result.faults;
    assert.ok(fault?.oldSide);
    const oldSide = { ...fault.oldSide, lastReadAfterMs: 1_600 };
    const open = { ...report, result: { ...report.result, faults: [{ ...fault, oldSide }] } };
    assert.match(text(open), /answered reads until 1600 ms .*limit 1500 ms, goal 500 ms/);
    assert.deepEqual(failures({ ...open, isShort: true }), []);
  });

  it('for an old side that was never heard', async () => {
    const { report } = await run(['mute-primary']);
    assert.deepEqual(failures(report), []);
    const [fault] = report.result.faults;
    assert.ok(fault?.oldSide);
    const oldSide = { ...fault.oldSide, wasHeard: false };
    const deaf = { ...report, result: { ...report.result, faults: [{ ...fault, oldSide }] } };
    assert.match(text(deaf), /could not be spoken to directly/);
  });
});

describe('the new kinds', () => {
  it('hit the primary and then another, and say in which window', async () => {
    const { report, cluster } = await run(['kill-in-election']);
    assert.deepEqual(failures(report), []);
    assert.equal(new Set(cluster.sent.map(({ member }) => member)).size, 2);
    assert.match(report.result.faults[0]?.note ?? '', /then .* ms, (before|between|after) /);
  });

  it('stop the agent alone, and wake it', async () => {
    const { report, cluster } = await run(['sigstop-agent']);
    assert.deepEqual(failures(report), []);
    assert.deepEqual(
      cluster.sent.map(({ signal }) => signal),
      ['SIGSTOP', 'SIGCONT'],
    );
    assert.equal(report.result.faults[0]?.oldSide?.member, 'demo-0');
  });
});

describe('a machine without nft', () => {
  it('is told the package that lossy links need, and may have all other faults', () => {
    const isThere = (program: string): boolean => program !== 'nft';
    assert.match(whatIsMissing(['lose-packets'], isThere) ?? '', /apt-get install nftables/);
    assert.equal(whatIsMissing(['isolate-primary', 'slow-links', 'kill-both'], isThere), null);
  });
});
