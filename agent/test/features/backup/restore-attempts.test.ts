import assert from 'node:assert/strict';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { aFolder } from '../../../../lib/backup/test/archiver/an-archive.ts';
import { RestoreManager } from '../../../src/features/backup/restore/manager.ts';
import { restoreLayout } from '../../../src/ha/mysqld/files/restored-folders.ts';

const log = { info: () => {}, warn: () => {}, error: () => {} };
const IN_PLACE = { id: 'r1', clusterId: 'c' };
const BOOTSTRAP = { ...IN_PLACE, bootstrap: {} };
const fails = (code) => Promise.reject(Object.assign(new Error(`it said ${code}`), { code }));

/** Each run of its worker adds a dot to a staged file, reports `step`, and ends as `end` says. */
function aMember(t, end, step = 'Downloading') {
  const directory = aFolder(t);
  const layout = restoreLayout(directory);
  const file = join(layout.staged, 'runs');
  mkdirSync(join(directory, 'agent'));
  const startWorker = (_name, _input, { onMessage }) => {
    mkdirSync(layout.staged, { recursive: true });
    appendFileSync(file, '.');
    onMessage({ step, bytesDone: 1, bytesTotal: 2 });
    member.runs += 1;
    return { done: end(member.runs) };
  };
  const config = { directory, clusterId: 'c', member: 'demo-0' };
  const member = {
    layout,
    runs: 0,
    manager: null,
    staged: () => (existsSync(file) ? readFileSync(file, 'utf8') : null),
    restart() {
      member.manager = new RestoreManager({ config, log, startWorker });
    },
    async stage(request) {
      await member.manager.stage(request);
      while ((await member.manager.report()).state === 'running') await sleep(2);
      return await member.manager.report();
    },
  };
  member.restart();
  return member;
}

describe('the attempts of a restore', () => {
  it('continue on the same files after the worker or its server was killed', async (t) => {
    const ends = [() => fails('WORKER_DIED'), () => fails('MYSQL_UNREACHABLE'), async () => ({})];
    const member = aMember(t, (run) => ends[run - 1]());
    assert.equal((await member.stage(IN_PLACE)).state, 'staged');
    assert.equal(member.staged(), '...');
  });

  it('end after the member was killed three times, and free its volume', async (t) => {
    const member = aMember(t, () => new Promise(() => {}));
    for (const run of [1, 2, 3]) {
      await member.manager.stage(IN_PLACE);
      while (member.runs < run) await sleep(2);
      member.restart();
    }
    const { failure } = await member.stage(IN_PLACE);
    assert.deepEqual([failure.reason, failure.mayPass], ['TooManyAttempts', false]);
    assert.match(failure.message, /failed 3 times.*member was restarted/);
    assert.deepEqual([member.runs, member.staged()], [3, null]);
  });

  it('of a new cluster end after three downloads, until its pod is deleted', async (t) => {
    const member = aMember(t, () => fails('ENOSPC'));
    for (const reason of ['VolumeTooSmall', 'VolumeTooSmall', 'TooManyAttempts'])
      assert.equal((await member.stage(BOOTSTRAP)).failure.reason, reason);
    const { failure } = await member.manager.report();
    assert.match(failure.message, /delete the pod demo-0.*it said ENOSPC/);
    member.restart();
    assert.equal((await member.stage(BOOTSTRAP)).failure.reason, 'VolumeTooSmall');
    assert.equal(member.staged(), '....');
  });

  for (const [code, step] of [
    ['TargetUnreachable', 'Planning'],
    ['KeyInvalid', 'Downloading'],
  ]) {
    it(`are not used up by ${code}, which costs nothing`, async (t) => {
      const member = aMember(t, () => fails(code), step);
      for (let run = 0; run < 4; run += 1)
        assert.equal((await member.stage(BOOTSTRAP)).failure.reason, code);
    });
  }

  it('leave no files to another request, or to a cluster that has started without them', async (t) => {
    const member = aMember(t, () => fails('STORE_UNAVAILABLE'));
    await member.stage(BOOTSTRAP);
    await member.stage({ ...BOOTSTRAP, id: 'r2' });
    assert.equal(member.staged(), '.');
    mkdirSync(member.layout.data);
    member.restart();
    await member.manager.report();
    for (let look = 0; look < 2_000 && member.staged() !== null; look += 1) await sleep(5);
    assert.equal(member.staged(), null);
    await member.manager.discard('r2');
  });
});
