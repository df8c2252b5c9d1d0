/** The status page in a browser, with a fake runtime. The tests share one tab, and run in order. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { EMPTY_PERIOD, loadReportOf } from '@radondb/api/history';
import { openBrowser, screenshot } from '../../../test/support/monitoring/browser.ts';
import { skipWithout } from '../../../test/support/monitoring/programs.ts';
import { eventually } from '../../../test/support/wait.ts';
import { serveStatusPage } from '../../src/page/server.ts';
import { aView, FAILING_OVER, LOCK, NO_FINDINGS } from '../page/a-view.ts';

const MINUTE_MS = 60_000;
const PHONE = { width: 375, height: 667 };
const DESKTOP = { width: 1180, height: 800 };

describe('the status page', { skip: await skipWithout('chromium') }, () => {
  let [server, browser, page] = Array.of();
  let read = async () => [aView()];
  let clients = NO_FINDINGS;
  const periods = [];
  const source = {
    command: (words) => `radondb ${words} --data '/home/ann/my data'`,
    scrape: async () => `mysql_global_status_questions ${Date.now() / 10}\n`,
    findings: async () => clients,
    history: async (_cluster, options) => {
      periods.push(options);
      const entries = Array.from({ length: 40 }, (_, index) => ({
        ...EMPTY_PERIOD,
        atMs: options.untilMs - (40 - index) * MINUTE_MS,
        ms: MINUTE_MS,
        isPrimary: true,
        waits: { running: 20_000, commit: 9_000 * (index % 7) },
      }));
      return { ...loadReportOf([{ member: 'a', entries }], options), events: [], warnings: [] };
    },
  };
  const serve = async (port = 0) => {
    server = await serveStatusPage(port, () => read(), source);
  };
  const healthy = () => page.getByText('Accepting writes');
  const lost = () => page.getByText(/Unreachable since \d{4}-/);

  before(async () => {
    await serve();
    browser = await openBrowser();
    page = await browser.open(server.url);
    await page.locator('.u-over').waitFor();
  });
  after(async () => {
    await browser?.close();
    server.close();
  });

  it('has the state, the findings, the endpoints, the last outage and the last backup on the first screen', async () => {
    clients = { findings: [LOCK], unchecked: [] };
    await page.getByText(LOCK.message).waitFor();
    for (const size of [PHONE, DESKTOP]) {
      await page.setViewportSize(size);
      for (const text of [
        LOCK.effect,
        'kill-session',
        ':13306',
        ':13307',
        '12 min ago',
        '5 h ago',
      ]) {
        const { y, height } = await page.getByText(text).boundingBox();
        assert.ok(y + height < size.height, `${text} at a width of ${size.width}`);
      }
      await page.waitForFunction('document.documentElement.scrollWidth <= innerWidth');
      await screenshot(page, `finding-${size.width}`);
    }
    assert.doesNotMatch(await page.locator('main').innerText(), /:\d\d\.\d{3}/);
    clients = NO_FINDINGS;
    await healthy().waitFor();
  });

  it('copies with the keyboard, and keeps the selection and the focus during a failover', async () => {
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    for (const key of ['Tab', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    const command = source.command('mysql shop');
    assert.equal(await page.evaluate('navigator.clipboard.readText()'), command);
    read = async () => [aView({ conditions: FAILING_OVER, primary: undefined })];
    await page.getByText('No writes').waitFor();
    assert.equal(await page.locator('section .summary li').count(), 1);
    assert.equal(await page.evaluate('String(getSelection())'), command);
    assert.equal(await page.evaluate('document.activeElement.ariaLabel'), 'Copy: Open a client');
    await screenshot(page, 'failover');
    await page.evaluate('getSelection().empty()');
    read = async () => [aView()];
    await healthy().waitFor();
  });

  it('shows a past period that was entered with the keyboard', async () => {
    const shown = Date.parse(`${await page.getByLabel('From').inputValue()}Z`);
    await page.getByLabel('From').focus();
    // The second field is the day. The first of a month wraps, so the date is filled in then.
    if (new Date(shown).getUTCDate() === 1)
      await page.getByLabel('From').fill(new Date(shown - 86_400_000).toISOString().slice(0, 16));
    else for (const key of ['ArrowRight', 'ArrowDown']) await page.keyboard.press(key);
    await page.keyboard.press('Enter');
    await eventually('the period is read', () => periods.at(-1).sinceMs === shown - 86_400_000);
    await page.getByRole('button', { name: '1 h', exact: true }).press('Enter');
    await page.locator('[aria-pressed=true]').waitFor();
  });

  it('draws the chart again when the color scheme changes', async () => {
    const hasColor = (rgb) =>
      page.waitForFunction(`{
        const canvas = document.querySelector('canvas');
        canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.join().includes('${rgb},255');
      }`);
    await hasColor('47,91,234');
    // The automatic update, which would draw a new chart, pauses under the pointer.
    await page.locator('.plot').hover();
    await page.emulateMedia({ colorScheme: 'dark' });
    await hasColor('111,147,255');
    await screenshot(page, 'dark');
    await page.emulateMedia({ colorScheme: 'light' });
  });

  it('shows no health while the server is frozen', async () => {
    read = () => new Promise(() => {});
    await lost().waitFor();
    assert.equal(await healthy().isVisible(), false);
    await screenshot(page, 'unreachable');
    read = async () => [aView()];
    await healthy().waitFor();
    assert.equal(await lost().isVisible(), false);
  });

  it('repeats a selection that failed while the server was down', async () => {
    await page.locator('.u-over').scrollIntoViewIfNeeded();
    const { x, y, width } = await page.locator('.u-over').boundingBox();
    await page.route(/history\?/, (route) => route.abort());
    await page.mouse.move(x + width / 2, y + 50);
    await page.mouse.down();
    await page.mouse.move(x + width * 0.75, y + 50, { steps: 3 });
    await page.mouse.up();
    await page.getByText('Cannot read the history').waitFor();
    server.close();
    await lost().waitFor();
    await page.unroute(/history\?/);
    await serve(Number(new URL(server.url).port));
    await page.getByText('active sessions on average').waitFor();
    const minutes = (periods.at(-1).untilMs - periods.at(-1).sinceMs) / MINUTE_MS;
    assert.ok(minutes > 14 && minutes < 19, `${minutes} of 60 minutes`);
  });

  it('loads in seven tabs, and lists several clusters at the top', async () => {
    read = async () => [aView(), aView({ name: 'billing-eu-central', conditions: FAILING_OVER })];
    await page.locator('nav').getByText('No writes').waitFor();
    for (let tabs = 1; tabs < 7; tabs += 1) {
      const [tab] = await Promise.all([
        page.waitForEvent('popup'),
        page.evaluate('void open(location.href)'),
      ]);
      await tab.getByText('active sessions on average').first().waitFor();
    }
    assert.deepEqual(browser.errors, []);
  });
});
