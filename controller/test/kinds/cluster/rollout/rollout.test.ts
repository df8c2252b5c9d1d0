import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { MemberReport } from '@radondb/api';
import { viewCluster } from '@radondb/api/status';
import type { PodFacts } from '../../../../src/kinds/cluster/facts/pods.ts';
import { nextRolloutStep } from '../../../../src/kinds/cluster/rollout/next-step.ts';
import { converge } from '../support/reconcile-once.ts';
import { World } from '../support/world.ts';

const MEMBERS = ['demo-0', 'demo-1', 'demo-2'];

interface Setting {
  /**
   * Letters of the three pods: `o` outdated, `n` new, `x` outdated and not running, `e` new without
   * its exporter, `t` terminating, `-` missing.
   */
  readonly pods: string;
  readonly primary?: string | null;
  /** Members that do not answer. */
  readonly silent?: readonly string[];
  /** Members whose mysqld does not start. */
  readonly failed?: readonly string[];
  /** Members that have failed at something else: they refused their epoch, or could not clone. */
  readonly refused?: readonly string[];
  /** Members that follow a minute behind. */
  readonly behind?: Readonly<Record<string, 'receives' | 'applies'>>;
  /** The voters, if not all members vote yet. */
  readonly voters?: readonly string[];
  /** The donor of each member that is cloning. */
  readonly donors?: Readonly<Record<string, string>>;
  readonly recovering?: string;
  readonly isNew?: boolean;
  readonly isTemplateSeen?: boolean;
}

async function stepOf(setting: Setting): Promise<string> {
  const {
    pods,
    primary = 'demo-0',
    silent = [],
    failed = [],
    refused = [],
    isNew = false,
  } = setting;
  const members = MEMBERS.slice(0, pods.length);
  const world = new World({ replicas: pods.length });
  await converge(world);
  world.primary = primary;
  for (const name of failed) world.broken.add(name);
  for (const [name, how] of Object.entries(setting.behind ?? {})) world.behind.set(name, how);
  world.voters = setting.voters ?? null;
  const reports = new Map<string, MemberReport | null>(
    members.map((name) => [name, silent.includes(name) ? null : reportOf(world, name, refused)]),
  );
  for (const [member, donor] of Object.entries(setting.donors ?? {}))
    reports.set(member, { ...reports.get('demo-2'), member, state: 'cloning', donor });
  if (setting.recovering)
    Object.assign(reports.get(setting.recovering), { mysql: null, working: true });
  const cluster = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster' } as const;
  const step = nextRolloutStep({
    members,
    pods: members.flatMap((name, i) => factsOf(name, pods[i] ?? '-')),
    view: viewCluster(
      {
        ...cluster,
        metadata: { name: 'demo' },
        spec: { replicas: pods.length, readers: { replicas: reports.size - pods.length } },
      },
      reports,
    ),
    isNew,
    isTemplateSeen: setting.isTemplateSeen ?? true,
  });
  return step.kind === 'delete' ? `delete ${step.pod.name}` : step.kind;
}

function reportOf(world: World, name: string, refused: readonly string[]): MemberReport | null {
  const report = world.report(name);
  return report !== null && refused.includes(name) ? { ...report, state: 'failed' } : report;
}

function factsOf(name: string, letter: string): readonly PodFacts[] {
  if (letter === '-') return [];
  const restart = 'ne'.includes(letter)
    ? undefined
    : { cause: 'on request', waitsForWindow: false };
  return [
    {
      name,
      uid: name,
      annotations: {},
      restart,
      isPlaced: true,
      isTerminating: letter === 't',
      isRunning: letter !== 'x',
      isExporterDown: letter === 'e',
    },
  ];
}

suite('the next restart', () => {
  for (const [what, setting, expected] of [
    ['nobody when all are current', { pods: 'nnn' }, 'done'],
    ['the last replica first', { pods: 'ooo' }, 'delete demo-2'],
    ['nobody while a new exporter does not run', { pods: 'ooe' }, 'wait'],
    ['no switchover to a pod whose exporter does not run', { pods: 'oen' }, 'wait'],
    ['not a member that is cloning', { pods: 'ooo', donors: { 'demo-2': 'demo-1' } }, 'wait'],
    ['not the donor of a reader', { pods: 'ooo', donors: { 'demo-reader-0': 'demo-2' } }, 'wait'],
    [
      'a voter that is no donor',
      { pods: 'ooo', donors: { 'demo-reader-0': 'demo-1' } },
      'delete demo-2',
    ],
    ['not a member in crash recovery', { pods: 'ooo', recovering: 'demo-2' }, 'wait'],
    ['then the next', { pods: 'oon' }, 'delete demo-1'],
    ['a primary hands over first', { pods: 'onn' }, 'switchover'],
    ['a former primary follows', { pods: 'onn', primary: 'demo-1' }, 'delete demo-0'],
    ['a primary in the middle is passed over', { pods: 'noo', primary: 'demo-2' }, 'delete demo-1'],
    ['nobody before the template is seen', { pods: 'ooo', isTemplateSeen: false }, 'wait'],
    ['nobody while a pod is missing', { pods: 'oo-' }, 'wait'],
    ['nobody while a pod goes', { pods: 'oot' }, 'wait'],
    ['nobody while a pod is missing, not even one that does not run', { pods: 'ox-' }, 'wait'],
    ['nobody while a current member does not work', { pods: 'oon', silent: ['demo-2'] }, 'wait'],
    [
      'the only one that does not work, if outdated',
      { pods: 'ooo', silent: ['demo-1'] },
      'delete demo-1',
    ],
    ['nobody while two do not work', { pods: 'ooo', silent: ['demo-1', 'demo-2'] }, 'wait'],
    [
      'nobody while the last one that restarted catches up: commits would wait for it',
      { pods: 'oon', behind: { 'demo-2': 'receives' } },
      'wait',
    ],
    ['not even if it only applies', { pods: 'oon', behind: { 'demo-2': 'applies' } }, 'wait'],
    ['nor does a primary hand over', { pods: 'onn', behind: { 'demo-1': 'receives' } }, 'wait'],
    [
      'whoever does not vote yet holds up nobody',
      { pods: 'oon', behind: { 'demo-2': 'receives' }, voters: ['demo-0', 'demo-1'] },
      'delete demo-1',
    ],
    [
      'the only one that lags, if outdated',
      { pods: 'ooo', behind: { 'demo-1': 'receives' } },
      'delete demo-1',
    ],
    [
      'one of two that never catch up, if the other one acknowledges',
      { pods: 'ooo', behind: { 'demo-1': 'applies', 'demo-2': 'applies' } },
      'delete demo-2',
    ],
    [
      'of two that lag the one that has less',
      { pods: 'ooo', behind: { 'demo-1': 'receives', 'demo-2': 'applies' } },
      'delete demo-1',
    ],
    [
      'nobody while two have yet to receive what was written',
      { pods: 'ooo', behind: { 'demo-1': 'receives', 'demo-2': 'receives' } },
      'wait',
    ],
    ['nobody while no primary is available', { pods: 'ooo', primary: null }, 'wait'],
    ['one that does not run, at once', { pods: 'oxo', silent: ['demo-1'] }, 'delete demo-1'],
    ['not a primary that does not run but counts as open', { pods: 'xoo' }, 'delete demo-2'],
    [
      'one whose mysqld does not start while nobody is open',
      { pods: 'ooo', primary: null, failed: ['demo-1'] },
      'delete demo-1',
    ],
    [
      'not one that has refused its epoch or could not clone: the next election needs it',
      { pods: 'ooo', primary: null, refused: ['demo-1'] },
      'wait',
    ],
    [
      'not one that has failed beside another that does not work, while a primary is open',
      { pods: 'ooo', failed: ['demo-1'], silent: ['demo-2'] },
      'wait',
    ],
    ['anyone before the first write', { pods: 'ooo', primary: null, isNew: true }, 'delete demo-2'],
    ['the only member', { pods: 'o' }, 'delete demo-0'],
    [
      'the only member, though it has failed',
      { pods: 'o', primary: null, failed: ['demo-0'] },
      'delete demo-0',
    ],
    [
      'the only member, whatever it failed at: no other one needs its vote',
      { pods: 'o', primary: null, refused: ['demo-0'] },
      'delete demo-0',
    ],
  ] as const satisfies readonly (readonly [string, Setting, string])[])
    test(`${what}`, async () => {
      assert.equal(await stepOf(setting), expected);
    });
});
