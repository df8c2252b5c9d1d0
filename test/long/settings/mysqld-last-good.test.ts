/** Bad settings against a real mysqld. Each case is a new agent on the same volume. */
import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { USER_SECTION } from '@radondb/api';
import { MysqldServerAdapter } from '../../../agent/src/ha/mysqld/mysqld-server.ts';
import { validateConfig } from '../../../agent/src/ha/mysqld/process/validate-config.ts';
import { CheckedConfig } from '../../../agent/src/ha/settings/checked-config.ts';
import { readLastGood, saveLastGood } from '../../../agent/src/ha/settings/last-good.ts';
import { START_HOOKS as hooks } from '../../../agent/src/running-features.ts';
import {
  DEADLINE_MS,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

const real = await findRealMysqld();
const log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

describe('the last good settings', { skip: real.reason ?? false }, () => {
  let sandbox: MysqldSandbox;
  let member: SandboxMember;
  let base = '';

  before(async () => {
    sandbox = await openMysqldSandbox(real.installation);
    member = await sandbox.running('a');
    base = await readFile(member.config.mysqld.configFile, 'utf8');
    await member.server.stop(DEADLINE_MS);
  });
  after(async () => await sandbox?.close());

  async function startWith(wanted) {
    const { config, directory } = member;
    const write = async (settings) => {
      const lines = Object.entries(settings).map(([name, value]) => `${name} = ${value}\n`);
      await writeFile(config.mysqld.configFile, `${base}${USER_SECTION}\n${lines.join('')}`);
    };
    const lastGood = await readLastGood(directory, config.mysqld.configFile);
    await write(wanted);
    const checked = new CheckedConfig({
      version: '9.7',
      wanted,
      lastGood,
      write,
      save: (accepted) => saveLastGood(directory, accepted),
      validate: () => validateConfig(config),
      log,
    });
    const server = new MysqldServerAdapter(config, sandbox.credentials, log, {
      hooks,
      guard: checked,
    });
    try {
      await server.start(NEVER);
      const [{ backLog }] = await server.sql.rows('test', 'SELECT @@back_log AS backLog');
      return { backLog: Number(backLog), starts: server.generation, why: checked.rejection };
    } finally {
      await server.stop(DEADLINE_MS);
      await server.sql.close();
    }
  }

  it('are replaced by new settings that mysqld accepts', async () => {
    assert.deepEqual(await startWith({ back_log: 77 }), { backLog: 77, starts: 1, why: null });
  });

  for (const [setting, starts, message] of [
    [{ sql_mode: 'NO_AUTO_CREATE_USER' }, 1, /NO_AUTO_CREATE_USER' to 'sql_mode'/],
    [{ default_time_zone: 'Mars/Olympus' }, 2, /time zone 'Mars\/Olympus'/],
  ])
    it(`are used instead of ${JSON.stringify(setting)}`, async () => {
      const { why, ...seen } = await startWith({ back_log: 88, ...setting });
      assert.deepEqual(seen, { backLog: 77, starts });
      assert.match(why, message);
    });

  it('come from the previous my.cnf on a volume of the first release', async () => {
    await rm(join(member.directory, 'agent', 'last-good-settings.json'));
    assert.equal((await startWith({ optimizer_switch: 'x' })).backLog, 77);
  });
});
