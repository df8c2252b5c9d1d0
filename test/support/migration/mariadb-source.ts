/** Debian's MariaDB and phpMyAdmin on loopback, unpacked and not installed, as a source of real dumps. */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { debianPrograms } from '../machine/cached-programs.ts';
import { freePorts } from '../machine/ports.ts';
import { eventually } from '../mysql/mysqld-sandbox.ts';
import { finish } from '../mysql/single-server.ts';

const run = promisify(execFile);
const PACKAGES = ['mariadb-server', 'mariadb-client', 'phpmyadmin', 'php-cli', 'php-mysql'];
const EXTENSIONS = 'mysqlnd mysqli mbstring ctype iconv xml dom tokenizer'.split(' ');

export async function openMariadbSource() {
  const root = await debianPrograms(PACKAGES, /^(php|mariadb)/);
  const directory = await mkdtemp(join(tmpdir(), 'mariadb-'));
  const triplet = (await readdir(join(root, 'usr/lib'))).find((it) => it.endsWith('-linux-gnu'));
  const env = { ...process.env, LD_LIBRARY_PATH: join(root, 'usr/lib', triplet ?? '') };
  const children = [];
  const daemon = (file: string, args: string[]) => {
    const child = spawn(join(root, file), args, { env, stdio: 'ignore' });
    children.push({ child, ended: once(child, 'close') });
  };
  const close = async () => {
    for (const { child } of children) child.kill('SIGKILL');
    await Promise.allSettled(children.map(({ ended }) => ended));
    await rm(directory, { recursive: true, force: true });
  };
  const [port, webPort] = await freePorts(2);
  const socket = join(directory, 'socket');
  const client = (program: string, args: string[], input: string | Buffer = '') => {
    const login = ['--no-defaults', `--socket=${socket}`, '--user=root'];
    return finish(spawn(join(root, 'usr/bin', program), [...login, ...args], { env }), input);
  };
  const succeeded = async (...args: Parameters<typeof client>) => {
    const { code, err, bytes } = await client(...args);
    assert.equal(code, 0, err);
    return bytes;
  };
  try {
    const server = ['--no-defaults', `--basedir=${root}/usr`, `--datadir=${directory}/data`];
    server.push(`--user=${userInfo().username}`, '--innodb-log-file-size=8M');
    const install = [...server, '--auth-root-authentication-method=normal', '--skip-test-db'];
    await run(join(root, 'usr/bin/mariadb-install-db'), [...install, '--force'], {
      env,
    });
    daemon('usr/sbin/mariadbd', [
      ...server,
      '--bind-address=127.0.0.1',
      `--port=${port}`,
      `--socket=${socket}`,
    ]);
    await eventually(
      'MariaDB answers',
      async () => (await client('mariadb', [])).code === 0,
      60_000,
    );
    daemon(...(await phpMyAdmin(root, directory, socket, webPort)));
  } catch (error) {
    await close();
    throw error;
  }
  return {
    port,
    close,
    load: (sql: string | Buffer) => succeeded('mariadb', [], sql),
    dump: (...args: string[]) => succeeded('mariadb-dump', args),
    /** A database, or several through the server's Export tab. `form` overrides the form's fields. */
    phpMyAdmin: (what: string | string[], form = {}) => exportFrom(webPort, what, form),
  };
}

/** PHP's own web server, with a router that gives phpMyAdmin its configuration. */
async function phpMyAdmin(root: string, directory: string, socket: string, port: number) {
  const site = join(directory, 'phpmyadmin');
  await run('cp', ['-r', join(root, 'usr/share/phpmyadmin'), site]);
  const paths = join(site, 'libraries/vendor_config.php');
  const debian = await readFile(paths, 'utf8');
  await writeFile(paths, debian.replaceAll(/\/(etc|var\/lib)\/phpmyadmin/g, directory));
  await writeFile(
    join(directory, 'config.inc.php'),
    `<?php $cfg['VersionCheck'] = false; $cfg['SendErrorReports'] = 'never';
    $cfg['Servers'][1] = ['auth_type' => 'config', 'user' => 'root', 'AllowNoPassword' => true,
      'host' => 'localhost', 'socket' => '${socket}'];`,
  );
  const php = (await readdir(join(root, 'usr/bin'))).find((name) => /^php\d[\d.]+$/.test(name));
  const api = (await readdir(join(root, 'usr/lib/php'))).find((name) => /^\d{8}$/.test(name));
  const settings = [
    `extension_dir=${root}/usr/lib/php/${api}`,
    `include_path=.:${root}/usr/share/php`,
    `session.save_path=${directory}`,
    ...EXTENSIONS.map((name) => `extension=${name}`),
  ];
  const args = [
    '-n',
    ...settings.flatMap((it) => ['-d', it]),
    '-S',
    `127.0.0.1:${port}`,
    '-t',
    site,
  ];
  return [`usr/bin/${php}`, args] as const;
}

/** Submits the export form with the values that the page proposes, as a browser would. */
async function exportFrom(port: number, what: string | string[], overrides: object) {
  const url = `http://127.0.0.1:${port}/index.php?route=`;
  const route = Array.isArray(what) ? '/server/export' : `/database/export&db=${what}`;
  await eventually(
    'PHP answers',
    () => fetch(url, { method: 'HEAD' }).then(Boolean, () => false),
    60_000,
  );
  const page = await fetch(url + route);
  const cookies = new Map(page.headers.getSetCookie().map((it) => it.split(';')[0].split('=')));
  const text = await page.text();
  const html = /<form[^>]*name="dump".*?<\/form>/s.exec(text)?.[0];
  assert.ok(html, text.slice(0, 2000));
  const attribute = (tag: string, name: string) =>
    new RegExp(` ${name}="([^"]*)"`).exec(tag)?.[1].replaceAll('&quot;', '"');
  const form = new URLSearchParams();
  for (const [tag] of html.matchAll(/<input[^>]*>/g))
    if (attribute(tag, 'name') && (!/type="(checkbox|radio)"/.test(tag) || /\schecked/.test(tag)))
      form.append(attribute(tag, 'name'), attribute(tag, 'value') ?? '');
  for (const [tag] of html.matchAll(/<select.*?<\/select>/gs)) {
    const options = tag.match(/<option[^>]*>/g) ?? [''];
    const chosen = options.find((it) => /\sselected/.test(it)) ?? options[0];
    form.set(attribute(tag, 'name'), attribute(chosen, 'value') ?? '');
  }
  form.delete('db_select[]');
  if (Array.isArray(what)) for (const name of what) form.append('db_select[]', name);
  for (const [name, value] of Object.entries(overrides)) form.set(name, value);
  const cookie = [...cookies].map((pair) => pair.join('=')).join('; ');
  const answer = await fetch(`${url}/export`, { method: 'POST', body: form, headers: { cookie } });
  const dump = Buffer.from(await answer.arrayBuffer());
  assert.match(dump.toString('utf8', 0, 2000), /^-- phpMyAdmin SQL Dump/);
  return dump;
}
