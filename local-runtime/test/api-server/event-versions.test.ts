import assert from 'node:assert/strict';
import test from 'node:test';
import { eventFromCore, eventToCore } from '../../src/api-server/kinds/event-versions.ts';

const METADATA = { name: 'demo.1', namespace: 'default' };

test('an events.k8s.io Event gets null core timestamps and converts back without loss', () => {
  const event = {
    apiVersion: 'events.k8s.io/v1',
    kind: 'Event',
    metadata: METADATA,
    eventTime: '2026-11-27T20:45:21.000000Z',
    note: 'demo-1 is primary now',
    regarding: { kind: 'MysqlCluster', name: 'demo' },
  };
  const core = eventToCore(event);
  assert.deepEqual([core['firstTimestamp'], core['lastTimestamp']], [null, null]);
  assert.equal(core['message'], event.note);
  assert.deepEqual(core['involvedObject'], event.regarding);
  assert.deepEqual(eventFromCore(core), event);
});

test('explicit timestamps are kept', () => {
  const lastTimestamp = '2026-11-27T20:45:21Z';
  const core = { apiVersion: 'v1', kind: 'Event', metadata: METADATA, lastTimestamp, count: 2 };
  const newer = eventFromCore(core);
  assert.equal(newer['deprecatedLastTimestamp'], lastTimestamp);
  assert.equal(eventToCore(newer)['lastTimestamp'], lastTimestamp);
  assert.equal(eventToCore(newer)['count'], 2);
});
