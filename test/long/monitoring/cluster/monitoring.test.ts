/** A real cluster under a real Prometheus, Alertmanager and browser, with the shipped rules. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Page } from 'playwright-core';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { FEATURES } from '../../../support/monitoring/alert-cases.ts';
import { openBrowser, screenshot } from '../../../support/monitoring/browser.ts';
import { startDashboard } from '../../../support/monitoring/dashboard-command.ts';
import {
  assertPanelsHaveData,
  isOptional,
  panelQueries,
} from '../../../support/monitoring/dashboards.ts';
import { skipWithout } from '../../../support/monitoring/programs.ts';
import {
  type MonitoringStack,
  memberTarget,
  startMonitoring,
} from '../../../support/monitoring/stack.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip =
  'reason' in found
    ? found.reason
    : await skipWithout('prometheus', 'prometheus-alertmanager', 'chromium');

describe('a monitored cluster', { skip }, () => {
  let demo: DemoCluster;
  let stack: MonitoringStack;
  let writer: SteadyWriter;
  let browser: Awaited<ReturnType<typeof openBrowser>>;
  let page: Page;
  const frozen = [];
  const thaw = () => {
    for (const pid of frozen.splice(0)) process.kill(pid, 'SIGCONT');
  };
  const delivered = (status) =>
    stack.received.find((it) => it.labels.alertname === 'RadonDBNoPrimary' && it.status === status);

  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '220s');
    const { members } = await demo.status();
    stack = await startMonitoring(
      demo.folder,
      members.map((it) => memberTarget('demo', it)),
    );
    writer = await steadyWriter(await demo.login());
    browser = await openBrowser();
    page = await browser.open(/http:\S+/.exec(await demo.ok('dashboard'))[0]);
  });
  after(async () => {
    thaw();
    await Promise.all([browser?.close(), writer?.close(), stack?.close()]);
    await demo?.close();
  });

  it('has data for the query of every panel', async () => {
    // long/monitoring/cluster/dashboards.test.ts has a backup and a second site for the other panels.
    const queries = panelQueries('demo').filter((it) => !isOptional(it));
    assert.ok(queries.length > 40);
    await assertPanelsHaveData(stack, queries);
    assert.deepEqual(await stack.values('sum(mysql_up)'), [3]);
  });

  it('exports what the alerts read, and fires none of them', async () => {
    const { groups } = await stack.api('rules');
    const rules = groups.flatMap((group) => group.rules);
    assert.equal(rules.length, FEATURES.flatMap((it) => it.rules).length);
    assert.deepEqual(
      rules.filter(({ health }) => health !== 'ok'),
      [],
    );
    const exported = await stack.api('label/__name__/values');
    const read = FEATURES.filter(({ feature }) => ['availability', 'server'].includes(feature))
      .flatMap((it) => it.rules)
      .flatMap(({ expr }) => expr.match(/\b(mysql|radondb)_\w+/g) ?? [])
      // This is a label.
      .filter((it) => it !== 'mysql_cluster');
    // This cluster has no finding and no second site, and only its members are scraped.
    // Only a delayed reader exports its excess lag, which delayed-reader-lag.test.ts checks.
    const absent = /_(finding|site_|link_|webhook_|automation_|excess_lag_)/;
    const missing = read.filter((it) => !exported.includes(it) && !absent.test(it));
    assert.deepEqual(missing, []);
    assert.deepEqual(stack.received, []);
  });

  it('shows its load on the status page', async () => {
    const chart = page.locator('figure', { hasText: 'Queries per second' });
    await chart.locator('path[d*="L"]').nth(2).waitFor({ state: 'attached' });
    assert.match(await chart.locator('figcaption').textContent(), /demo-0 [1-9].*demo-2 [1-9]/s);
    const lag = page.locator('figure', { hasText: 'Replication lag' });
    await lag.locator('path[d*="L"]').nth(1).waitFor({ state: 'attached' });
  });

  it('delivers RadonDBNoPrimary when both replicas freeze', async (t) => {
    for (const { role, local } of (await demo.status()).members)
      if (role !== 'primary') frozen.push(local.agentPid, local.mysqldPid);
    for (const pid of frozen) process.kill(pid, 'SIGSTOP');

    // The alert takes 30 s. Meanwhile, the page that kubectl would serve shows the outage too.
    const dashboard = await startDashboard(['--kubeconfig', join(demo.data, 'kubeconfig')]);
    t.after(dashboard.stop);
    const remote = await browser.open(dashboard.url);
    await remote.getByText('No writes').waitFor();
    await remote.getByText('does not support port-forward').first().waitFor();
    await remote.close();
    assert.equal(await dashboard.stop(), 0);

    await demo.eventually('the alert', async () => delivered('firing') !== undefined, 120_000);
    const { labels, annotations } = delivered('firing');
    assert.deepEqual([labels.cluster, labels.severity], ['demo', 'critical']);
    assert.equal(annotations.summary, 'default/demo does not accept writes');
    assert.equal(annotations.runbook, 'docs/runbook/availability.md#radondbnoprimary');
    for (const { name, query } of panelQueries('demo'))
      if (name.includes('Firing alerts')) assert.ok((await stack.values(query))[0] >= 1, name);
    await screenshot(page, 'outage');
  });

  it('resolves the alert when they return', async () => {
    thaw();
    await demo.eventually(
      'the resolution',
      async () => delivered('resolved') !== undefined,
      120_000,
    );
    await page.getByText('Accepting writes').waitFor();
    await screenshot(page, 'recovered');
    assert.deepEqual(browser.errors, []);
  });
});
