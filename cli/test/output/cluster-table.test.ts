import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { clusterLines } from '../../src/output/cluster-table.ts';
import { whyNotReady } from '../../src/status/why-not-ready.ts';

const READY = { type: 'Ready', status: 'True', reason: 'AllMembersReady', message: 'Ready.' };
const clusterWith = (...conditions) => ({
  metadata: { name: 'demo' },
  spec: {},
  status: { conditions },
});
const local = (cluster) => clusterLines({ cluster, members: [] }, { paint: (_, text) => text });

/** Every `Type=Status` of the section on members, and every warning. */
function documented() {
  const page = readFileSync(new URL('../../../docs/reference/conditions.md', import.meta.url));
  const section = (title) => String(page).split(`# ${title}\n`)[1].split('\n#')[0];
  const found = section('Conditions reported by members').matchAll(/^\| `(\w+)=(\w+)`/gm);
  const warnings = section('Warnings').matchAll(/^\| `(\w+)`/gm);
  return [...found, ...warnings].map(([, type, status = 'True']) => [type, status]);
}

test('status and doctor show each abnormal condition once, also one that is not known yet', () => {
  const others = [
    ...['BackupRecent', 'RecoveryProven', 'RetentionApplied', 'CertificatesReady', 'ConfigApplied'],
    ...['Available', 'Redundant', 'ReplicationHealthy', 'SourceWatched', 'FutureCheck'],
  ].map((type) => [type, 'False']);
  const all = [...documented(), ...others, ['FutureProblem', 'True']];
  assert.ok(all.length > 40);
  const missing = all.filter(([type, status]) => {
    const cluster = clusterWith(READY, { type, status, reason: 'Some', message: 'The cause.' });
    const onKubernetes = whyNotReady(cluster, { pods: [], events: [] }, {}, 0).map((it) => it.what);
    return [local(cluster), onKubernetes].some(
      (lines) => lines.filter((line) => line.includes('The cause.')).length !== 1,
    );
  });
  assert.deepEqual(missing, []);
});

test('status does not repeat a cause, or what its first line and its table say', () => {
  const lines = local(
    clusterWith(
      { type: 'Ready', status: 'False', reason: 'NoQuorum', message: 'No majority. Wait.' },
      { type: 'Reconciling', status: 'True', reason: 'NoQuorum', message: 'Working.' },
      { type: 'Available', status: 'False', reason: 'NoQuorum', message: 'No majority.' },
      { type: 'Stalled', status: 'True', reason: 'ElectionBlocked', message: 'No majority. Act.' },
      { type: 'Redundant', status: 'False', reason: 'TooFewMembers', message: 'One member.' },
    ),
  );
  assert.deepEqual(lines.slice(2), ['  No majority. Act.']);
});

test('status says why no primary is elected, also if a member has a part of that message', () => {
  const cluster = clusterWith(
    { type: 'Available', status: 'False', reason: 'NoCandidate', message: 'None: diverged.' },
    { type: 'Stalled', status: 'True', reason: 'ElectionBlocked', message: 'None: diverged. Act.' },
  );
  cluster.status.members = [{ name: 'demo-0', role: 'replica', state: 'closed', why: 'diverged' }];
  assert.deepEqual(local(cluster).slice(3), ['  demo-0: diverged', '  None: diverged.']);
});

test('status names a setting that stops writes or reconciliation, and how to end it', () => {
  const words = { command: 'radondb', place: '' };
  for (const [type, reason, here, onKubernetes] of [
    ['ReadOnly', 'ReadOnlyInForce', /radondb up --detach -f/, /patch myc demo .*"readOnly":false/],
    ['Paused', 'Asked', /radondb resume demo/, /radondb resume demo/],
  ]) {
    const cluster = clusterWith(READY, { type, status: 'True', reason, message: 'The cause.' });
    assert.match(local(cluster).join('\n'), new RegExp(`The cause\\.\n +→ .*${here.source}`));
    assert.match(whyNotReady(cluster, { pods: [], events: [] }, words, 0)[0].todo, onKubernetes);
  }
});
