/** Three incidents and a failover, read afterwards with the command and the page. The tests run in order. */
import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { openBrowser, screenshot } from '../../../support/monitoring/browser.ts';

const MARKUP = '<img src=x onerror=alert(1)>';
const MINUTE_MS = 60_000;

describe('the load history', () => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' }, { settings: 'production' });
  let [login, browser, holderId, oldPrimary] = Array.of();
  let isStopping = false;
  const clients = [];
  const times = {};
  const connect = async () => {
    const client = (await connectMysql(login)).on('error', () => {});
    clients.push(client);
    return client;
  };
  /** The minutes of the history are those of the clock. */
  const nextMinute = async (name) => {
    await sleep(MINUTE_MS - (Date.now() % MINUTE_MS) + 2_000);
    times[name] = `${new Date().toISOString().slice(0, 16)}:00Z`;
  };
  const top = (...args) => demo.read('top', 'demo', ...args);
  const report = async (...args) => JSON.parse(await top(...args, '-o', 'json'));
  const shop = async (id) => {
    for (let client = null; !isStopping; await sleep(50))
      try {
        client ??= await connect();
        await client.query(`UPDATE stock SET n = n + 1 WHERE id = ${id}`);
        await client.query(`SELECT * FROM orders WHERE id = ${id} AND email <> 'secret'`);
      } catch {
        client?.destroy();
        client = null;
      }
  };

  before(async () => {
    await demo.ok('up', '--detach', '--timeout', '300s');
    login = await demo.login();
    await demo.sql(`CREATE TABLE stock (id INT PRIMARY KEY, n INT);
      INSERT stock VALUES (1, 0), (2, 0), (3, 0), (4, 0);
      CREATE TABLE orders (id INT PRIMARY KEY, email VARCHAR(40));
      SET cte_max_recursion_depth = 100000;
      INSERT orders WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000) SELECT i, CONCAT('secret', i) FROM n;
      CREATE TABLE \`${MARKUP}\` (id INT PRIMARY KEY)`);
    await demo.whole();
    for (const id of [1, 2, 3, 4]) void shop(id);
  });
  after(async () => {
    isStopping = true;
    for (const client of clients) client.destroy();
    await browser?.close();
    await demo.close();
  });

  it('records a scan, an idle transaction, a burst of connections and a crash', async () => {
    await nextMinute('calm');
    await demo.ok('backup', 'create', 'demo');
    await nextMinute('scan');
    const scanner = await connect();
    for (const untilMs = Date.now() + 30_000; Date.now() < untilMs;)
      await scanner.execute('SELECT id FROM orders WHERE email = ?', ['secret7']);

    await nextMinute('lock');
    const holder = await connect();
    // The handshake has the proxy's ID of the session, not that of the server.
    [[{ holderId }]] = await holder.query('SELECT CONNECTION_ID() AS holderId');
    await holder.query('BEGIN');
    await holder.query("UPDATE stock SET n = LENGTH('secret') WHERE id <= 3");
    // Long enough to stand out where commits are slow, and shorter than innodb_lock_wait_timeout.
    await sleep(45_000);
    await holder.query('ROLLBACK');

    await nextMinute('burst');
    const burst = [];
    for (let index = 0; index < 12; index += 1)
      burst.push(...(await Promise.all(Array.from({ length: 10 }, connect))));
    await sleep(8_000);
    for (const client of burst) client.destroy();

    await nextMinute('crash');
    const unfinished = scanner.query(`SELECT SLEEP(600), COUNT(*) FROM \`${MARKUP}\``);
    await sleep(8_000);
    oldPrimary = (await demo.status()).primary;
    process.kill((await demo.member(oldPrimary)).local.mysqldPid, 'SIGKILL');
    await unfinished.catch(() => {});
    await demo.eventually(
      'a new primary',
      async () => {
        const { primary = oldPrimary, readyMembers } = await demo.status();
        return primary !== oldPrimary && readyMembers === '3/3';
      },
      180_000,
    );
    await sleep(5_000);
  });

  it('names each cause and its time in the report', async (t) => {
    t.diagnostic(await top('--since', times.scan));
    const { statements, blockers, connectionPeak, events, steps, warnings } = await report(
      ...['--since', times.scan],
    );
    const scan = statements.find((it) => /FROM `orders` WHERE `email` = \?$/.test(it.statement));
    assert.deepEqual(
      [scan.change, scan.peakAt, scan.rowsExaminedPerCall],
      ['new', times.scan, 100_000],
    );
    const [blocker] = blockers;
    assert.deepEqual(
      [blocker.member, blocker.lock, blocker.wasIdle, blocker.maxWaiters],
      [oldPrimary, 'row app.stock', true, 3],
    );
    assert.equal(blocker.id, holderId);
    assert.equal(blocker.since.slice(0, 16), times.lock.slice(0, 16));
    assert.match(blocker.statement, /^UPDATE `stock` SET `n` = `LENGTH` \(\?\)/);
    assert.ok(steps.find(({ at }) => at === times.lock).waits.rowLock > 1);
    assert.deepEqual([connectionPeak.at, connectionPeak.accounts[0].user], [times.burst, 'app']);
    assert.ok(connectionPeak.connections >= 120);
    const unfinished = statements.find((it) => it.statement.includes(MARKUP));
    assert.ok(unfinished.calls === 0 && unfinished.longestMs >= 4_000);
    assert.deepEqual(events.map((it) => it.kind).sort(), ['crash', 'failover', 'start']);
    assert.deepEqual(warnings, []);
    assert.ok(steps[0].lagMs >= 0 && steps[0].lagMs !== null && steps[0].queriesPerSecond > 0);
    assert.doesNotMatch(JSON.stringify(statements), /radondb|performance_schema|@@/);
  });

  it('compares with the period before, marks gaps, and shows replicas', async (t) => {
    const locked = await report('--since', times.lock, '--until', times.burst);
    const update = locked.statements.find((it) => it.statement.includes('`n` + ?'));
    assert.equal(update.change, 'slower');
    const week = await report('--since', '30d');
    assert.equal(week.gaps[0].since, week.since);
    assert.ok(week.events.some(({ kind }) => kind === 'backup'));
    assert.match(await top('--since', '2h', '--until', '1h'), /No load was recorded/);
    const replicas = await report('--replica', '--since', times.scan);
    assert.deepEqual(replicas.blockers, []);
    assert.ok(replicas.total.recordedSeconds > 180 && replicas.total.maxConnections < 5);
    t.diagnostic(await top(oldPrimary, '--since', times.crash));
    for (const [args, message] of [
      [['--until', '1h'], /--until needs --since/],
      [['--since', '1h', '--until', '2h'], /earlier than --until/],
      [['--since', '9d', '--until', '8d'], /last seven days/],
      [['--since', 'last night'], /time zone/],
      [['--since', '1h', '--sort', 'total'], /cannot be used with/],
      [['demo-9', '--since', '1h'], /has no member demo-9/],
    ])
      assert.match((await demo.inProcess('top', 'demo', ...args)).err, message);
  });

  it('explains what ran before the failover, and before an agent was killed', async (t) => {
    const { agentPid } = (await demo.member(oldPrimary)).local;
    // Later than this, it is another incident than the failover.
    await sleep(Math.max(0, Date.parse(times.crash) + 75_000 - Date.now()));
    process.kill(agentPid, 'SIGKILL');
    const text = await demo.eventually(
      'the crash in the history',
      async () => {
        const out = await demo.read('explain', 'demo');
        return out.includes(`On ${oldPrimary} before its mysqld crashed`) && out;
      },
      120_000,
    );
    t.diagnostic(text);
    assert.match(
      text,
      /before the failover of epoch \d+.*the last [12]\d s.*SELECT `SLEEP` \(\?\) , COUNT/s,
    );
    await demo.eventually('3/3', async () => (await demo.status()).readyMembers === '3/3', 180_000);
  });

  it('stores no literal value', async () => {
    const names = await readdir(demo.data, { recursive: true });
    const files = names.filter((it) => /history\/v1-/.test(it));
    assert.ok(files.length >= 6);
    for (const file of files) {
      const bytes = await readFile(join(demo.data, file)).catch(() => '');
      assert.doesNotMatch(String(file.endsWith('.gz') ? gunzipSync(bytes) : bytes), /secret/);
    }
  });

  it('draws the chart, and shows the statements and blockers of a selected period', async () => {
    browser = await openBrowser();
    const page = await browser.open(/http:\S+/.exec(await demo.ok('dashboard'))[0]);
    const tables = page.locator('.report');
    const unfinished = tables.getByText(`COUNT ( * ) FROM \`${MARKUP}`);
    await unfinished.waitFor();
    assert.equal(await page.locator('img').count(), 0);
    const answered = page.waitForResponse(/history\?/);
    await page.getByRole('button', { name: '15 min' }).click();
    const { since, until } = await (await answered).json();
    await tables.getByText(since.slice(0, 16).replace('T', ' ')).waitFor();
    await screenshot(page, 'history');
    await page.locator('.u-over').scrollIntoViewIfNeeded();
    const { x, y, width } = await page.locator('.u-over').boundingBox();
    const xOf = (time, seconds) =>
      x +
      (width * (Date.parse(time) + seconds * 1_000 - Date.parse(since))) /
        (Date.parse(until) - Date.parse(since));
    await page.mouse.move(xOf(times.scan, 8), y + 50);
    await page.mouse.down();
    await page.mouse.move(xOf(times.lock, 52), y + 50, { steps: 5 });
    await page.mouse.up();
    await unfinished.waitFor({ state: 'detached' });
    // The selection outlasts the updates of the page.
    await sleep(20_000);
    assert.match(await tables.textContent(), /row app\.stock.*idle in transaction/);
    assert.match(await tables.textContent(), /WHERE `email` = \?/);
    assert.doesNotMatch(await tables.textContent(), /SLEEP/);
    await screenshot(page, 'history-selected');
    await page.mouse.click(x + 5, y + 50);
    await unfinished.waitFor();
    await page.getByLabel('Members').selectOption('replicas');
    await unfinished.waitFor({ state: 'detached' });
    assert.deepEqual(browser.errors, []);
  });

  it('skips a damaged file, and is switched off and on without a restart', async () => {
    const pids = async () => (await demo.status()).members.map(({ local }) => local.mysqldPid);
    const before = await pids();
    const names = await readdir(demo.data, { recursive: true });
    const full = names.find((it) => /history\/v1-\d+\.log\.gz$/.test(it));
    await writeFile(join(demo.data, full), 'damaged');
    assert.match((await demo.inProcess('top', 'demo', '--since', '1h')).err, /damaged/);
    const kubectl = await kubectlOf(demo);
    const set = (history) =>
      kubectl(
        'patch',
        'myc/demo',
        '--type=merge',
        '-p',
        JSON.stringify({ spec: { monitoring: { history } } }),
      );
    const isOff = async () => (await report('--since', '1m')).warnings.join().includes('is false');
    await set(false);
    await demo.eventually('the warning', isOff);
    await sleep(25_000);
    await set(null);
    await demo.eventually('a gap that has ended', async () => {
      const { gaps, until } = await report('--since', '2m');
      return !(await isOff()) && gaps.length > 0 && gaps.at(-1).until < until;
    });
    assert.deepEqual(await pids(), before);
  });
});
