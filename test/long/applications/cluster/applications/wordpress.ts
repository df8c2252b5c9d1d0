/** Debian's WordPress behind PHP's web server, used through its installer, login form and REST API. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts } from '../../../../support/machine/ports.ts';
import { blocks, serve, shell, succeeded } from './guide.ts';
import { fetchWordPress } from './programs.ts';

const OFFLINE = `
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
define('AUTOMATIC_UPDATER_DISABLED', true);`;
/** Without these functions, WordPress has no HTTP client and cannot look up names. */
export const PHP_SETTINGS = [
  '-ddisable_functions=fsockopen,stream_socket_client,curl_init,curl_exec,gethostbyname',
  '-dallow_url_fopen=0',
  '-dsendmail_path=/bin/true',
  '-dmax_execution_time=0',
];

export async function startWordPress({ folder, env }) {
  const root = join(folder, 'site');
  const copy = 'cp -a "$FROM/usr/share/wordpress" site';
  succeeded(await shell(copy, folder, { FROM: await fetchWordPress() }));
  await writeFile(
    join(root, 'wp-config.php'),
    `<?php\n${blocks('Settings', 'php')[0]}${OFFLINE}
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';`,
  );
  const [port] = await freePorts(1);
  const stop = await serve(['php', ...PHP_SETTINGS, '-S', `127.0.0.1:${port}`], port, root, env);
  const headers = {};
  let password = '';
  const request = (path: string, form?: Record<string, string>, method = form ? 'POST' : 'GET') =>
    fetch(`http://127.0.0.1:${port}${path}`, {
      method,
      headers,
      redirect: 'manual',
      ...(form && { body: new URLSearchParams(form) }),
    });
  const page = async (path: string, form?: Record<string, string>) =>
    await (await request(path, form)).text();
  const POSTS = '/?rest_route=/wp/v2/posts';
  const posts = async (query: string) => {
    const response = await request(`${POSTS}&_fields=id,title&per_page=100&${query}`);
    assert.equal(response.status, 200, await response.clone().text());
    return await response.json();
  };
  return {
    stop,
    page,
    /** Keeps the administrator's password that the installer suggests. */
    async install() {
      const form = await page('/wp-admin/install.php?step=1');
      const suggested = /data-pw="([^"]+)"/.exec(form)?.[1];
      assert.ok(suggested, form);
      password = suggested;
      const result = await page('/wp-admin/install.php?step=2', {
        weblog_title: 'Blog',
        user_name: 'admin',
        admin_password: password,
        admin_password2: password,
        admin_email: 'admin@example.invalid',
      });
      assert.match(result, /WordPress has been installed/);
      assert.doesNotMatch(result, /database error/);
    },
    async logIn() {
      for (const name of Object.keys(headers)) delete headers[name];
      const response = await request('/wp-login.php', { log: 'admin', pwd: password });
      assert.equal(response.status, 302, await response.text());
      const cookies = response.headers.getSetCookie().map((cookie) => cookie.split(';')[0]);
      headers['cookie'] = cookies.join('; ');
      headers['x-wp-nonce'] = await page('/wp-admin/admin-ajax.php?action=rest-nonce');
    },
    /** Publishes a post, and resolves to whether WordPress has confirmed it. */
    async write(title: string) {
      const response = await request(POSTS, { title, content: title, status: 'publish' });
      await response.arrayBuffer();
      return response.status === 201;
    },
    async read(): Promise<string[]> {
      const titles = [];
      for (let offset = 0; offset === titles.length; offset += 100)
        titles.push(...(await posts(`offset=${offset}`)).map(({ title }) => title.rendered));
      return titles;
    },
    /** Deletes the oldest posts, bypassing the trash. */
    async deleteOldest(count: number) {
      for (const { id } of (await posts('orderby=id&order=asc')).slice(0, count)) {
        const response = await request(`${POSTS}/${id}&force=true`, undefined, 'DELETE');
        assert.equal(response.status, 200, await response.text());
      }
    },
  };
}
