import assert from 'node:assert/strict';
import { test } from 'node:test';
import { archiveStatus, describeRecoverable } from '../src/status/archive.ts';

const CURRENT = { archived: '', missing: '', lagMs: 0, windows: [{ fromMs: 1, toMs: 2 }] };

function statusWith(archive, { replica = {}, ...change } = {}) {
  const reports = new Map([
    ['demo-0', { member: 'demo-0', voter: true, archive }],
    ['demo-1', { member: 'demo-1', voter: true, mysql: { sqlRunning: true }, ...replica }],
  ]);
  const input = {
    isEnabled: true,
    primary: 'demo-0',
    reports,
    now: 'now',
    timeOf: (ms) => `t${ms}`,
  };
  const { conditions, fields } = archiveStatus({ ...input, ...change });
  return { condition: conditions.map((it) => `${it.status} ${it.reason}`).join(), ...fields };
}

test("the status has the primary's windows, and nothing without an archive", () => {
  const status = statusWith(CURRENT);
  assert.equal(status.condition, 'True ArchiveCurrent');
  assert.equal(describeRecoverable(status), 't1 to t2');
  assert.deepEqual(statusWith(CURRENT, { isEnabled: false }), { condition: '' });
});

test('an older agent, a failure or a missing primary is never reported as archiving', () => {
  assert.equal(statusWith(undefined).condition, 'False ArchiverNotRunning');
  const problem = { reason: 'ArchiveFailing', message: 'down' };
  assert.equal(statusWith({ ...CURRENT, problem }).condition, 'False ArchiveFailing');
  const previous = { recoverable: [{ from: 'a', to: 'b' }] };
  assert.deepEqual(statusWith(CURRENT, { primary: undefined, previous }), {
    condition: 'Unknown NoPrimary',
    ...previous,
  });
});

test('a backup request keeps its time for as long as its reason lasts', () => {
  const previous = { backupRequest: { reason: 'NoBackup', since: 'earlier' } };
  const needing = (backupNeeded) => statusWith({ ...CURRENT, backupNeeded }, { previous });
  assert.deepEqual(needing('NoBackup').backupRequest, previous.backupRequest);
  assert.deepEqual(needing('ArchiveGap').backupRequest, { reason: 'ArchiveGap', since: 'now' });
  assert.equal(needing(undefined).backupRequest, undefined);
  const stopped = statusWith(CURRENT, { replica: { applierStopped: '1032' } });
  assert.equal(stopped.backupRequest?.reason, 'AppliersStopped');
});

test('an incomplete archive is reported from the stop until a primary archives again', () => {
  const problem = { reason: 'ArchiveIncomplete', message: 'The store is down' };
  const previous = { conditions: [{ type: 'Archiving', ...problem }] };
  const primary = undefined;
  assert.equal(statusWith({ problem }, { primary }).condition, 'False ArchiveIncomplete');
  assert.equal(statusWith(undefined, { primary, previous }).condition, 'False ArchiveIncomplete');
  assert.equal(statusWith(CURRENT, { previous }).condition, 'True ArchiveCurrent');
});
