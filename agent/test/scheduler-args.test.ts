import assert from 'node:assert/strict';
import { it } from 'node:test';
import { schedulerArgs } from '../src/ha/mysqld/process/server-args.ts';

it('repeats a disabled event scheduler on the command line, which overrides my.cnf', () => {
  const closed = '[mysqld]\nevent_scheduler = OFF\n';
  assert.deepEqual(schedulerArgs(closed), []);
  assert.deepEqual(schedulerArgs(`${closed}event_scheduler = DISABLED\n`), [
    '--event-scheduler=DISABLED',
  ]);
});
