/** The programs that people point at a database. None may look for updates or probe its host. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { debianPrograms } from '../../../../support/machine/cached-programs.ts';
import { freePorts } from '../../../../support/machine/ports.ts';
import { startServer } from '../../../../support/monitoring/programs.ts';
import { serve } from '../applications/guide.ts';
import { fetchDjango } from '../applications/programs.ts';
import { type Day, TABLES } from './day.ts';

const EXPORTER = 'prometheus-mysqld-exporter';
export const PROGRAMS = [EXPORTER, 'prometheus', 'pt-find', 'mysqltuner', 'php', 'python3'];
const DUMP = `mysqldump --set-gtid-purged=OFF --no-tablespaces --routines --events`;
const ALL_TABLES = new RegExp(`^${TABLES}$`, 'm');
const at = ({ host, port }) => `--host=${host} --port=${port}`;
const percona = (tool: string, args: string) => `pt-${tool} --no-version-check ${args}`;

async function scrapeWithAllCollectors(day: Day): Promise<void> {
  const { stdout, stderr } = spawnSync(EXPORTER, ['--help'], { encoding: 'utf8' });
  // The flags that take no value.
  const collectors = (stdout + stderr).match(/--collect\.[\w.]+(?=\s)/g);
  assert.ok(collectors.length > 30);
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}/`;
  const own = [`--config.my-cnf=${day.home}/.my.cnf`, `--web.listen-address=127.0.0.1:${port}`];
  const stop = await startServer(EXPORTER, [...own, ...collectors], url);
  try {
    const metrics = await (await fetch(`${url}metrics`)).text();
    assert.equal(metrics.match(/^mysql_info_schema_table_rows\{schema="many"/gm)?.length, TABLES);
  } finally {
    await stop();
  }
}

async function introspectWithDjango(day: Day): Promise<void> {
  const database = `{"ENGINE": "django.db.backends.mysql", "NAME": "many",
    "OPTIONS": {"read_default_file": "${day.home}/.my.cnf"}}`;
  await writeFile(join(day.home, 'settings.py'), `DATABASES = {"default": ${database}}\n`);
  const env = { PYTHONPATH: `.:${await fetchDjango()}`, DJANGO_SETTINGS_MODULE: 'settings' };
  // It lists all tables, and then sends six queries for each table that is named.
  await day.run('python3 -m django inspectdb t{1..200} | grep -c ^class', /^200$/m, env);
}

async function browseWithAdminer(day: Day): Promise<void> {
  const root = join(await debianPrograms(['adminer'], /^libjs-jush/), 'usr/share/adminer');
  const { host, port, user, password } = day.login;
  const index = `<?php function adminer_object() {
      class Local extends Adminer {
        function credentials() { return ['${host}:${port}', '${user}', '${password}']; }
        function connectSsl() { return ['key' => null, 'cert' => null, 'ca' => '${day.home}/ca.crt']; }
        function login($user, $password) { return true; }
      }
      return new Local;
    }
    require '${root}/adminer.php';`;
  await writeFile(join(day.home, 'index.php'), index);
  const [own] = await freePorts(1);
  const settings = ['-dmax_execution_time=0', `-dsession.save_path=${day.home}`];
  const stop = await serve(['php', ...settings, '-S', `127.0.0.1:${own}`], own, day.home, {
    TMPDIR: day.home,
  });
  const cookies = new Map();
  const page = async (query: string, form?: object) => {
    const response = await fetch(`http://127.0.0.1:${own}/?username=${user}&${query}`, {
      ...{ redirect: 'manual', headers: { cookie: [...cookies.values()].join('; ') } },
      ...(form && { method: 'POST', body: new URLSearchParams(form) }),
    });
    for (const it of response.headers.getSetCookie())
      cookies.set(it.split('=')[0], it.split(';')[0]);
    return await response.text();
  };
  try {
    await page('');
    await page('', {
      'auth[driver]': 'server',
      'auth[username]': user,
      'auth[password]': password,
    });
    // The list of tables, their sizes, and one table.
    for (const query of ['db=many', 'db=many&script=db', 'db=many&table=t4999'])
      assert.match(await page(query), /t4999/, query);
    assert.match(await page('processlist='), /event_scheduler/);
  } finally {
    await stop();
  }
}

export const TOOLS = {
  // With all tables locked, it takes five minutes.
  'mysqldump, which locks the tables': (day: Day, _, isFull: boolean) =>
    day.run(
      `${DUMP} many ${isFull ? '' : 't{1..1000}'} | grep -c '^CREATE TABLE'`,
      isFull ? ALL_TABLES : /^1000$/m,
    ),
  'mysqldump on a replica': (day: Day) =>
    day.run(`${DUMP} ${at(day.replica)} --single-transaction -B shop many | tail -1`, /completed/),
  mysqlcheck: async (day: Day) => {
    await day.run(`mysqlcheck --check many | grep -c 'OK$'`, ALL_TABLES);
    await day.run(`mysqlcheck --analyze many t{1..500} | grep -c 'OK$'`, /^500$/m);
    await day.run('mysqlcheck --check --extended shop', /shop.orders +OK/);
  },
  mysqltuner: (day: Day, _, isFull: boolean) =>
    day.run(
      `mysqltuner --defaults-file .my.cnf ${at(day.login)} --forcemem 4096 --forceswap 1 --nocolor \
        --noask --nosysstat --skippassword --pfstat ${isFull ? '--dbstat' : ''} 2>&1 | tail -200`,
      /Recommendations/,
    ),
  'the Percona Toolkit reads': async (day: Day) => {
    await day.run(percona('duplicate-key-checker', '-d many'), /Total Indexes +15000/);
    await day.run(`${percona('find', 'many --engine InnoDB')} | wc -l`, ALL_TABLES);
    await day.run('pt-show-grants --only regression', /GRANT/);
    await day.run(percona('variable-advisor', day.login.host), /NOTE/);
    await day.run(`pt-mysql-summary --sleep 1 --databases shop ${at(day.login)}`, /The End/);
  },
  'the Percona Toolkit writes': async (day: Day) => {
    const orders = `h=${day.login.host},D=shop,t=orders`;
    const explain = '--set-vars=explain_format=TRADITIONAL';
    const alter = `--recursion-method=none ${explain} --chunk-time=0.1 --alter 'ENGINE=InnoDB'`;
    await day.run(percona('online-schema-change', `${alter} --execute ${orders}`), /Successfully/);
    const purge = `--purge --where 'id % 100 = 0' --limit 100 --commit-each --statistics`;
    await day.run(percona('archiver', `--source ${orders} --no-check-charset ${purge}`), /DELETE/);
  },
  'mysqld_exporter with all collectors': scrapeWithAllCollectors,
  'the catalog queries of Django': introspectWithDjango,
  'the catalog queries of Adminer': browseWithAdminer,
};
