import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { aFolder } from '../../../../lib/backup/test/archiver/an-archive.ts';
import { RestoreManager } from '../../../src/features/backup/restore/manager.ts';
import { comeBack } from '../../../src/ha/mysqld/files/pre-recovery-disk.ts';
import { restoreLayout, swapRestored } from '../../../src/ha/mysqld/files/restored-folders.ts';

const log = { info: () => {}, warn: () => {}, error: () => {} };
const RESTORED = {
  timeline: 'c',
  backup: 'b',
  gtids: '',
  time: '',
  transactions: 0,
  preparedXa: [],
  events: [],
};
const REQUEST = { id: 'r1', clusterId: 'c' };

/** A member whose data says "old", and whose worker writes "new" and then ends as `end` says. */
function aMember(t, end = async () => RESTORED) {
  const directory = aFolder(t);
  const layout = restoreLayout(directory);
  const fill = (folder, text) => {
    mkdirSync(folder);
    writeFileSync(join(folder, 'rows'), text);
    writeFileSync(join(folder, 'auto.cnf'), 'original');
  };
  mkdirSync(join(directory, 'agent'));
  fill(layout.data, 'old');
  const startWorker = () => {
    fill(layout.staged, 'new');
    return { done: end() };
  };
  const manager = () =>
    new RestoreManager({ config: { directory, clusterId: 'c' }, log, startWorker });
  const rowsOf = (folder) =>
    existsSync(folder) ? readFileSync(join(folder, 'rows'), 'utf8') : null;
  return {
    directory,
    layout,
    manager,
    folders: () => [layout.data, layout.staged, layout.undo].map(rowsOf),
    swap: (restore) => swapRestored(directory, { id: 'r1', restore }),
    async stage() {
      const running = manager();
      await running.stage(REQUEST);
      while ((await running.report()).state === 'running') await sleep(5);
      return await running.report();
    },
  };
}

describe('the data of a restore on a member', () => {
  it('is logged without replacing the time of the log record', async (t) => {
    const info = t.mock.method(log, 'info');
    await aMember(t).stage();
    const [fields] = info.mock.calls.at(-1).arguments;
    assert.deepEqual([fields.time, fields.restoredUntil], [undefined, RESTORED.time]);
  });

  it('is removed after a failure, and the old data is untouched (B7)', async (t) => {
    const error = Object.assign(new Error('wrong key'), { code: 'KeyInvalid' });
    const member = aMember(t, () => Promise.reject(error));
    assert.equal((await member.stage()).failure.reason, 'KeyInvalid');
    assert.equal(await member.swap('apply'), false);
    assert.deepEqual(member.folders(), ['old', null, null]);
  });

  it('is not put in place if it has disappeared (B7)', async (t) => {
    const member = aMember(t);
    await member.stage();
    rmSync(member.layout.staged, { recursive: true });
    assert.equal(await member.swap('apply'), false);
    assert.deepEqual(member.folders(), ['old', null, null]);
  });

  it('is swapped in only once, even after a crash between the two renames', async (t) => {
    const member = aMember(t);
    await member.stage();
    await member.swap('apply');
    renameSync(member.layout.data, member.layout.staged);
    for (const action of ['apply', 'apply']) assert.ok(await member.swap(action));
    assert.deepEqual(member.folders(), ['new', null, 'old']);
    for (const action of ['undo', 'undo']) assert.ok(await member.swap(action));
    await member.manager().discard('r1');
    assert.deepEqual(member.folders(), ['old', null, null]);
  });

  it('keeps the undo copy until its own restore is confirmed', async (t) => {
    const member = aMember(t);
    await member.stage();
    await member.swap('apply');
    await member.manager().discard('another');
    await assert.rejects(member.manager().stage({ ...REQUEST, id: 'another' }), /undo copy/);
    assert.equal((await member.manager().report()).hasUndo, true);
    await member.manager().discard('r1');
    assert.deepEqual(member.folders(), ['new', null, null]);
  });

  it('never replaces data for a bootstrap, or on another timeline (B9)', async (t) => {
    const manager = aMember(t).manager();
    await assert.rejects(manager.stage({ ...REQUEST, bootstrap: {} }), /already has data/);
    await assert.rejects(manager.stage({ ...REQUEST, clusterId: 'c.1' }), /on timeline c/);
  });

  it('gets a new server_uuid, and the other members must clone it (B3)', async (t) => {
    const member = aMember(t);
    await member.stage();
    const recovery = { id: 'r1', member: 'demo-1', epoch: 4, restore: 'apply' };
    const server = { hasData: async () => true };
    const now = { directory: member.directory, clusterId: 'c.1', recovery, server, log };
    assert.equal((await comeBack({ member: 'demo-0' }, now)).outdated, true);
    const { founds, outdated } = await comeBack({ member: 'demo-1' }, now);
    assert.deepEqual([founds, outdated], [{ epoch: 4 }, false]);
    assert.match(readFileSync(join(member.layout.data, 'auto.cnf'), 'utf8'), /server-uuid=/);
  });
});
