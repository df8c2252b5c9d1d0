import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Sessions } from '@radondb/mysql/client';
import { pause, timeoutSignal } from '@radondb/runtime';
import { virtualTime } from '../../../test/support/virtual-time.ts';
import { PatientSessions } from '../../src/ha/mysqld/sql/patient-sessions.ts';

const HOUR = 3_600_000;

for (const [what, server, seconds] of [
  ['finishes on a busy disk, even if logins wait too', { isBusy: true }, 3_600],
  ['gets a minute on a server that answers and writes nothing', { answers: true }, 65],
  ['keeps its deadline on an unresponsive server', {}, 5],
  ['keeps its deadline on an open primary (I7)', { isBusy: true, isOpenPrimary: true }, 5],
]) {
  test(`a statement of an hour ${what}`, async (t) => {
    const pass = virtualTime(t);
    t.mock.method(Sessions.prototype, 'use', ({ deadlineMs, signal }) =>
      pause(HOUR, timeoutSignal(deadlineMs, signal)),
    );
    const sessions = new PatientSessions({}, async () => server.isBusy === true);
    sessions.warm = async () => assert.ok(server.answers);
    sessions.isOpenPrimary = server.isOpenPrimary === true;
    let hasEnded = false;
    void sessions.patiently({ what: 'test', deadlineMs: 5_000 }).then(() => (hasEnded = true));
    const tookMs = await pass(2 * HOUR, () => hasEnded);
    assert.ok(Math.abs(tookMs - 1_000 * seconds) < 1_000, `it ended after ${tookMs} ms`);
  });
}
