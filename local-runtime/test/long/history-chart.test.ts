import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { loadReportOf } from '@radondb/api/history';
import express from 'express';
import { openBrowser } from '../../../test/support/monitoring/browser.ts';
import { skipWithout } from '../../../test/support/monitoring/programs.ts';
import { eventually } from '../../../test/support/wait.ts';
import { historyRoutes, renderHistoryFrame } from '../../src/page/history.ts';
import { HISTORY_SCRIPT } from '../../src/page/history-script.ts';

test('a slow update of the chart does not cancel a selection that is being dragged', {
  skip: await skipWithout('chromium'),
}, async (t) => {
  const cluster = { metadata: { name: 'demo' } };
  const minutesAsked = [];
  const update = Promise.withResolvers();
  const history = async (_cluster, options) => {
    if (minutesAsked.push((options.untilMs - options.sinceMs) / 60_000) === 2) await update.promise;
    return { ...loadReportOf([], options), events: [], warnings: [] };
  };
  const body = `<!doctype html><link rel="stylesheet" href="/uplot.css"><script src="/uplot.js"></script>
    ${renderHistoryFrame(cluster).html}
    <script>${HISTORY_SCRIPT} startHistory(document.querySelector('.history'))</script>`;
  const server = express()
    .use(historyRoutes(async () => [{ cluster }], { history }))
    .get('/', (_request, response) => response.send(body))
    .listen(0, '127.0.0.1');
  await once(server, 'listening');
  const browser = await openBrowser();
  t.after(() => browser.close().then(() => server.close()));
  const page = await browser.open(`http://127.0.0.1:${server.address().port}/`);
  const { x, y, width } = await page.locator('.u-over').boundingBox();
  await eventually('the page asks for an update', () => minutesAsked.length === 2);

  await page.mouse.move(x + width / 4, y + 50);
  await page.mouse.down();
  await page.mouse.move(x + width / 3, y + 50, { steps: 3 });
  const answered = page.waitForResponse(/history\?/);
  update.resolve();
  await (await answered).finished();
  await page.waitForTimeout(500);
  await page.mouse.move(x + width / 2, y + 50, { steps: 3 });
  await page.mouse.up();
  await eventually('the page asks for the selection', () => minutesAsked.length > 2, {
    withinMs: 20_000,
  });
  assert.ok(minutesAsked[2] > 14 && minutesAsked[2] < 19, `${minutesAsked[2]} of 60 minutes`);
  assert.deepEqual(browser.errors, []);
});
