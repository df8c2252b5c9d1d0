import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Condition, MysqlCluster } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { NOTHING_AROUND, troubleOf, warningsAbout } from '../../src/status/surroundings.ts';
import { whyNotReady } from '../../src/status/why-not-ready.ts';

const WORDS = { command: 'kubectl radondb', place: ' -n shop' };
const NOW = Date.parse('2026-11-27T12:00:00Z');
const condition = (type: string, status: Condition['status'], reason: string, message: string) => ({
  ...{ type, status, reason, message, lastTransitionTime: '2026-11-27T11:00:00Z' },
});

function aCluster(status: MysqlCluster['status'] | undefined, changes = {}): MysqlCluster {
  return {
    ...{ apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', spec: {} },
    metadata: { name: 'demo', namespace: 'shop', generation: 2, ...changes },
    ...(status === undefined ? {} : { status }),
  };
}

const say = (cluster: MysqlCluster, around = NOTHING_AROUND): string =>
  whyNotReady(cluster, around, WORDS, NOW)
    .map(({ what, todo }) => (todo === null ? what : `${what} → ${todo}`))
    .join('\n');

describe('why a cluster is not ready', () => {
  it('is nothing when all is well', () => {
    const conditions = [
      condition('Ready', 'True', 'AllMembersReady', 'Fine.'),
      condition('Stalled', 'False', 'Progressing', 'No manual action is required.'),
      condition('Reconciling', 'True', 'RollingRestart', 'Members are restarted.'),
    ];
    assert.equal(say(aCluster({ conditions, observedGeneration: 2 })), '');
  });

  it('includes a condition that reports a problem by being True', () => {
    const conditions = [condition('TaskFailing', 'True', 'TaskFailed', 'demo-1: disk error')];
    assert.match(say(aCluster({ conditions, observedGeneration: 2 })), /demo-1: disk error/);
  });

  it('begins with what needs a person, says one cause once, and names the command to use', () => {
    const quorum = '1 of 3 voters answer: 2 are needed.';
    const conditions = [
      condition('Ready', 'False', 'NoQuorum', quorum),
      condition('Available', 'False', 'NoQuorum', quorum),
      condition('Stalled', 'True', 'InvalidSpec', 'spec.replicas must be 1 to 7 members'),
      condition('Paused', 'True', 'Asked', 'Hands off.'),
    ];
    const text = say(aCluster({ conditions, observedGeneration: 2 }));
    assert.equal(
      text,
      [
        'Stalled: spec.replicas must be 1 to 7 members (InvalidSpec) → kubectl edit myc demo -n shop',
        `Available: ${quorum} (NoQuorum) → kubectl get pods -l radondb.com/cluster=demo -n shop; then kubectl radondb logs demo -n shop`,
        'Paused: Hands off. (Asked) → kubectl radondb resume demo -n shop',
      ].join('\n'),
    );
  });

  it('gives the states of the members once, with or without a primary', () => {
    const states = 'demo-1 does not answer';
    const others = [
      condition(
        'Redundant',
        'False',
        'VotersMissing',
        `Losing another member would stop writes: bring back demo-1 (${states}).`,
      ),
      condition('ReplicationHealthy', 'False', 'NotFollowing', `${states}.`),
    ];
    for (const cause of [
      condition(
        'Available',
        'False',
        'FailoverInProgress',
        `Member states: ${states}; demo-2 is being promoted.`,
      ),
      condition('Ready', 'False', 'MembersNotReady', `Writes are accepted. ${states}.`),
    ]) {
      const text = say(aCluster({ conditions: [cause, ...others], observedGeneration: 2 }));
      assert.equal(text.split(states).length, 2, text);
    }
  });

  it('tells of members that no condition has told of', () => {
    const conditions = [condition('Ready', 'False', 'MembersNotReady', 'demo-1 is cloning: 40 %.')];
    const members = [
      { name: 'demo-1', role: 'replica', state: 'cloning', why: '40 %.', fenced: false },
      { name: 'demo-2', role: 'replica', state: 'failed', why: 'The disk is full.', fenced: false },
    ] as const;
    const text = say(aCluster({ conditions, members: [...members], observedGeneration: 2 }));
    assert.match(
      text,
      /demo-2 is failed: The disk is full\. → kubectl radondb logs demo --member demo-2 -n shop/,
    );
    assert.equal(text.match(/demo-1/g)?.length, 1);
  });

  it('names the command that lets a fenced member go, though a condition has told of it', () => {
    const why = 'fenced by hand: radondb unfence allows clients again';
    const conditions = [
      condition('Ready', 'False', 'MembersNotReady', `demo-1 is fenced: ${why}.`),
    ];
    const members = [
      { name: 'demo-1', role: 'replica', state: 'fenced', why, fenced: true },
    ] as const;
    const text = say(aCluster({ conditions, members: [...members], observedGeneration: 2 }));
    assert.match(text, /→ kubectl radondb unfence demo demo-1 -n shop/);
  });

  it('is that nobody has looked at it, and after a while that the controller may be away', () => {
    const creationTimestamp = '2026-11-27T11:59:50Z';
    assert.equal(
      say(aCluster(undefined, { creationTimestamp })),
      'The controller has not reconciled it yet.',
    );
    const older = { creationTimestamp: '2026-11-27T11:00:00Z' };
    assert.match(
      say(aCluster(undefined, older)),
      /→ is the controller running\? kubectl radondb doctor -n shop/,
    );
    const conditions = [condition('Ready', 'True', 'AllMembersReady', 'Fine.')];
    assert.match(
      say(aCluster({ conditions, observedGeneration: 1 })),
      /generation 2, observed 1.*doctor/,
    );
  });

  it('shows pods that do not start and what was warned of, newest first and once each', () => {
    const metadata = { name: 'demo-0', uid: 'u', resourceVersion: '1' };
    const pod: KubeObject = {
      ...{ apiVersion: 'v1', kind: 'Pod', metadata },
      status: {
        containerStatuses: [
          { state: { waiting: { reason: 'ImagePullBackOff', message: 'no such image' } } },
        ],
      },
    };
    const event = (
      name: string,
      note: string,
      eventTime: string,
      type = 'Warning',
    ): KubeObject => ({
      ...{ apiVersion: 'events.k8s.io/v1', kind: 'Event', metadata, type, note, eventTime },
      ...{ reason: 'R', regarding: { kind: 'Pod', name } },
    });
    const events = warningsAbout('demo', [
      event('demo-0', 'old', '2026-11-27T10:00:00.0Z'),
      event('demo-0', 'new', '2026-11-27T11:00:00.0Z'),
      event('demo-0', 'new', '2026-11-27T10:30:00.0Z'),
      event('demo-other-0', 'not ours', '2026-11-27T11:00:00.0Z'),
      event('demo-1', 'fine', '2026-11-27T11:00:00.0Z', 'Normal'),
    ]);
    assert.deepEqual(
      events.map(({ note }) => note),
      ['new', 'old'],
    );
    const trouble = troubleOf(pod);
    assert.ok(trouble !== null);
    const text = say(
      aCluster({
        conditions: [condition('Ready', 'False', 'Starting', 'Starting.')],
        observedGeneration: 2,
      }),
      {
        ...{ pods: [trouble], events, unseen: [] },
      },
    );
    assert.match(
      text,
      /^demo-0 is not running: ImagePullBackOff: no such image → check spec\.mysql\.image/,
    );
    assert.match(text, /11:00:00Z Pod demo-0: R: new\n.*10:00:00Z Pod demo-0: R: old$/);
  });
});
