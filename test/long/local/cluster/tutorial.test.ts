/** Runs the commands of the local tutorial as they are printed, with the status page open. The tests run in order. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { openBrowser, screenshot } from '../../../support/monitoring/browser.ts';
import { startDashboard } from '../../../support/monitoring/dashboard-command.ts';
import { skipWithout } from '../../../support/monitoring/programs.ts';

const ROOT = join(import.meta.dirname, '../../../..');
const TUTORIAL = await readFile(join(ROOT, 'docs/getting-started/local.md'), 'utf8');

function blocksOf(heading) {
  const section = TUTORIAL.split('\n## ').find((it) => it.startsWith(`${heading}\n`));
  return [...section.matchAll(/```sh\n(.*?)```/gs)].map(([, block]) => block);
}

describe('the local tutorial', { skip: await skipWithout('chromium') }, () => {
  const demo = new DemoCluster();
  const clients = [];
  let [browser, page] = Array.of();
  const shell = async (script, data = demo.data) => {
    const env = {
      ...process.env,
      PATH: `${join(ROOT, 'bin')}:${process.env['PATH']}`,
      RADONDB_DATA: data,
    };
    return (await promisify(execFile)('bash', ['-ec', script], { env })).stdout;
  };
  const connect = async () => {
    clients.push((await connectMysql(await demo.login())).on('error', () => {}));
    return clients.at(-1);
  };
  const tile = (title) => page.locator('.tiles > div', { hasText: title });
  const healthy = () => page.locator('section h2', { hasText: 'Accepting writes' });
  after(async () => {
    for (const client of clients) client.destroy();
    await browser?.close();
    await demo.close();
  });

  it('starts, connects and fails over', async (t) => {
    const [url] = /http:\S+/.exec(await shell(blocksOf('Start the cluster')[0]));
    await shell(blocksOf('Connect')[0]);
    browser = await openBrowser();
    page = await browser.open(url);
    await healthy().waitFor();
    await page.evaluate(`{
      const states = (window.states = new Set());
      const note = () => states.add(document.querySelector('main .summary').innerText);
      new MutationObserver(note).observe(document.querySelector('main'), { childList: true, subtree: true });
    }`);
    // On a small machine, the start of the browser can interrupt the primary's lease.
    const primary = await demo.eventually('a primary', async () => (await demo.status()).primary);
    const { local } = await demo.member(primary);
    const out = await shell(blocksOf('Fail over')[0].replace('PID', local.mysqldPid));
    assert.match(out, /first.*second/s);
    await page.locator('.timeline .kind.failover').first().waitFor();
    assert.match(await tile('Last outage').innerText(), /just now|min ago|In progress/);
    await demo.whole();
    t.diagnostic(JSON.stringify(await page.evaluate('[...states]'), null, 1));
  });

  it('restores the dropped table', async (t) => {
    await demo.eventually(
      'a recoverable period',
      async () => /recoverable\D+\d{4}-/.test(await demo.read('status')),
      300_000,
    );
    const [drop, restore] = blocksOf('Restore a dropped table');
    const found = await shell(drop);
    t.diagnostic(found);
    const [gtid] = /[\da-f-]{36}:\d+/.exec(found);
    assert.match(await shell(restore.replace('GTID', gtid)), /first.*second/s);
    assert.match(await tile('Last backup').innerText(), /(just now|ago).*recoverable to/s);
  });

  it('names a lock holder on the page, whose command ends the session from any shell', async () => {
    const holder = await connect();
    await holder.query('CREATE TABLE stock (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 0 AS n');
    await holder.query('BEGIN');
    await holder.query('UPDATE stock SET n = 1');
    const sleeping = holder.query('SELECT SLEEP(600)').catch(() => {});
    const waiters = [await connect(), await connect()];
    for (const it of waiters) await it.query('SET innodb_lock_wait_timeout = 600');
    const updates = waiters.map((it) => it.query('UPDATE stock SET n = n + 1'));
    await page.getByText('has 2 sessions blocked by a lock').waitFor();
    await page.getByRole('button', { name: '15 min' }).click();
    const holders = page.locator('table', { hasText: 'Lock holders' });
    await holders.getByText('SLEEP').waitFor();
    await screenshot(page, 'tutorial-lock');
    await shell(await page.locator('.summary code').textContent(), '');
    await Promise.all([sleeping, ...updates]);
    await healthy().waitFor();
  });

  it('does not confirm the state through an API server that forwards no ports', async (t) => {
    const dashboard = await startDashboard(['--kubeconfig', join(demo.data, 'kubeconfig')]);
    t.after(dashboard.stop);
    await demo.eventually('the reason', async () =>
      /State not confirmed.*cannot be asked/s.test(
        await (await fetch(`${dashboard.url}events`)).text(),
      ),
    );
  });

  it('shows no health after down, and a restart after up', async () => {
    await shell('radondb down');
    await page.getByText('Unreachable since').waitFor();
    assert.equal(await page.locator('main').isVisible(), false);
    assert.equal(await page.getByText('Starting').count(), 0);
    await screenshot(page, 'tutorial-down');
    await shell(blocksOf('Start the cluster')[0]);
    await healthy().waitFor();
    assert.match(await page.locator('.timeline li').first().innerText(), /^restart.*stopped/s);
    await screenshot(page, 'tutorial-restarted');
    assert.deepEqual(browser.errors, []);
  });
});
