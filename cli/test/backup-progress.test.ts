import assert from 'node:assert/strict';
import { test } from 'node:test';
import { progressOf } from '../src/backup/describe.ts';

test('the progress of a backup names its step once', () => {
  const line = (progress) => progressOf({ status: { progress } });
  const cloning = { phase: 'Cloning', message: 'Cloning demo-0' };
  assert.equal(line(cloning), 'Cloning demo-0');
  assert.equal(line({ ...cloning, secondsLeft: 36 }), 'Cloning demo-0: 36 s left');
  assert.equal(line({ phase: 'Starting', message: 'no node fits' }), 'Starting: no node fits');
  assert.equal(line({ phase: 'Uploading', secondsLeft: 36 }), 'Uploading: 36 s left');
});

test('the progress of a verification says so, and shows small sizes', () => {
  const progress = { phase: 'Replaying', bytesDone: 512, bytesTotal: 4096 };
  assert.equal(
    progressOf({ status: { progress, job: { task: 'verify' } } }),
    'Verifying with a test restore. Replaying: 0.5 KiB of 4.0 KiB',
  );
});
