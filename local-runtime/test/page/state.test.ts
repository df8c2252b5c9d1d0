import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupRecent } from '../../../controller/src/kinds/backup/protection.ts';
import { withReading } from '../../src/page/load-history.ts';
import { renderOverview } from '../../src/page/overview.ts';
import { LOCAL_SOURCE } from '../../src/page/source.ts';
import { stateOf } from '../../src/page/state.ts';
import { aCondition, aView, FAILING_OVER, LOCK, NO_FINDINGS } from './a-view.ts';

const stateWith = (...conditions) => stateOf(aView({ conditions }), new Map(), NO_FINDINGS, 0);
const overviewOf = (view, nowMs = Date.now()) =>
  renderOverview(view, LOCAL_SOURCE, nowMs)
    .html.replaceAll(/<[^>]+>/g, ' ')
    .replaceAll(/\s+/g, ' ');

test('a failover is one sentence', () => {
  assert.deepEqual(stateWith(...FAILING_OVER), {
    tone: 'bad',
    headline: 'No writes',
    findings: [],
    causes: ['Epoch 3: choosing a primary.'],
  });
});

test('a member that is down is mentioned once', () => {
  const notReady = aCondition('Ready', 'False', 'MembersNotReady', 'shop-1 is down.');
  const { tone, causes } = stateWith(notReady, ...FAILING_OVER.slice(3));
  assert.deepEqual([tone, causes], ['busy', ['Losing another member would stop writes.']]);
  assert.deepEqual(stateWith(notReady, FAILING_OVER[4]).causes, ['shop-1 is down.']);
});

test('a ready cluster with another problem is not green', () => {
  assert.equal(stateWith().tone, 'good');
  const noProxy = aCondition('ProxyReady', 'False', 'ProxyUnavailable', 'No proxy pod is ready.');
  assert.equal(stateWith(noProxy).tone, 'busy');
});

test('a read-only or unmanaged cluster is not said to accept writes', () => {
  const readOnly = aCondition('ReadOnly', 'True', 'ReadOnlyInForce', 'It is read-only.');
  assert.equal(stateWith(readOnly).headline, 'Read-only');
  const unmanaged = aCondition('Ready', 'Unknown', 'NamespaceNotManaged', 'Out of date.');
  assert.equal(stateWith(unmanaged).headline, 'State unknown');
});

test('a finding replaces the headline and the conditions that it explains', () => {
  const ddl = aCondition('DisruptionAllowed', 'False', 'DDLRunning', 'Switchovers must wait.');
  const stateFor = (clients) => stateOf(aView({ conditions: [ddl] }), new Map(), clients, 0);
  const { tone, headline, causes } = stateFor({ findings: [LOCK], unchecked: [] });
  assert.deepEqual([tone, headline, causes], ['bad', LOCK.effect, []]);
  const ofReplica = stateFor({ findings: [{ ...LOCK, member: 'shop-1' }], unchecked: [] });
  assert.deepEqual([ofReplica.tone, ofReplica.headline], ['busy', 'Accepting writes']);
  assert.equal(
    stateOf(aView(), new Map(), { findings: [], unchecked: ['Cannot check.'] }, 0).tone,
    'unchecked',
  );
});

test('on Kubernetes, only recent metrics of the primary confirm that it accepts writes', () => {
  const view = { ...aView(), members: [] };
  const toneOf = (reading, nowMs = 1_000) =>
    stateOf(view, new Map([['shop-0', withReading(undefined, 0, reading)]]), NO_FINDINGS, nowMs)
      .tone;
  const text = 'radondb_primary 1\nradondb_open 1\nradondb_mysqld_up 1\n';
  assert.equal(toneOf({ text }), 'good');
  assert.equal(toneOf({ text }, 60_000), 'unknown');
  assert.equal(toneOf({ text: text.replace('open 1', 'open 0') }), 'unknown');
  assert.equal(toneOf({ error: 'forbidden' }), 'unknown');
  assert.equal(stateOf(view, new Map(), NO_FINDINGS, 0).tone, 'unknown');
});

test('the last outage is the latest failover or interruption', () => {
  assert.match(overviewOf(aView()), /Last outage 12 min ago 400 ms failover at/);
  const interruptions = [{ at: new Date().toISOString(), cause: 'lease', unavailableMs: 900 }];
  assert.match(overviewOf(aView({ interruptions })), /just now 900 ms interruption at/);
  assert.match(overviewOf({ ...aView(), failovers: [] }), /Last outage None recorded/);
});

test("the last backup is read from each form of the controller's condition", () => {
  const consistentAt = '2026-03-14T09:30:00.123456Z';
  const backup = {
    metadata: { name: 'b' },
    spec: {},
    status: { id: 'b', consistentAt },
  };
  const shown = (backups, hours) => {
    const nowMs = Date.parse(consistentAt) + hours * 3_600_000;
    return overviewOf(aView({ conditions: [backupRecent({}, backups, {}, nowMs)] }), nowMs);
  };
  assert.match(shown([backup], 5), /Last backup 5 h ago/);
  assert.match(shown([backup], 72), /Last backup 3 days ago/);
  assert.match(shown([], 0), /Last backup None/);
  assert.match(overviewOf(aView({ spec: { backup: undefined } })), /spec.backup is not set/);
});
