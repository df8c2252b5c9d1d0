import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { request } from 'node:http';
import test from 'node:test';
import { promisify } from 'node:util';
import type { ClusterView } from '../../src/cluster/cluster-view.ts';
import { renderClusters } from '../../src/page/render.ts';
import { serveStatusPage } from '../../src/page/server.ts';
import { LOCAL_SOURCE } from '../../src/page/source.ts';
import { segmentsOf } from '../../src/page/timeline.ts';

const RECORD = {
  epoch: 2,
  kind: 'failover',
  cause: '<mysqld of demo-0 exited>',
  from: 'demo-0',
  to: 'demo-1',
  noticedAtMs: 1_000,
  revokedAtMs: 1_040,
  electedAtMs: 1_100,
  openedAtMs: 1_400,
  steps: [
    { name: 'drained', atMs: 1_150 },
    { name: 'barrier', atMs: 1_390 },
  ],
} as const;

const VIEW: ClusterView = {
  cluster: {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
    spec: {},
    status: {
      primary: 'demo-1',
      epoch: 2,
      members: [
        { name: 'demo-0', role: 'replica', state: 'failed', why: '<b>no</b>', fenced: false },
        { name: 'demo-1', role: 'primary', state: 'primary', why: 'serves', fenced: false },
      ],
    },
  },
  members: [],
  failovers: [RECORD],
};

/** The HTML of the one event that `/events` sends. */
async function updateOf(page) {
  const response = await fetch(`${page.url}events`);
  assert.equal(response.headers.get('content-type'), 'text/event-stream');
  return JSON.parse(/^event: update\ndata: (.*)\n\n$/m.exec(await response.text())[1]);
}

test('a failover is split into segments that add up to its duration', () => {
  const segments = segmentsOf(RECORD);
  assert.deepEqual(
    segments.map((it) => [it.name, it.fromMs, it.durationMs]),
    [
      ['revoked', 0, 40],
      ['elected', 40, 60],
      ['drained', 100, 50],
      ['barrier', 150, 240],
      ['opened', 390, 10],
    ],
  );
});

test('what the old primary did before the new epoch comes first', () => {
  const steps = [
    { name: 'clientsLeft', atMs: 1_030 },
    { name: 'targetHasAll', atMs: 1_040 },
    ...RECORD.steps,
  ];
  assert.deepEqual(
    segmentsOf({ ...RECORD, steps }).map((it) => [it.name, it.durationMs]),
    [
      ['clientsLeft', 30],
      ['targetHasAll', 10],
      ['revoked', 0],
      ['elected', 60],
      ['drained', 50],
      ['barrier', 240],
      ['opened', 10],
    ],
  );
});

test('text from members is HTML-escaped', () => {
  const page = renderClusters([VIEW]);
  assert.doesNotMatch(page, /<b>no|<mysqld/);
  assert.match(page, /&#60;b&#62;no/);
  assert.match(page, /400 ms/);
});

test('the page is read-only, accepts only loopback host names and blocks external content', async (t) => {
  const page = await serveStatusPage(0, () => [VIEW]);
  t.after(() => page.close());
  const ask = (headers: object, method = 'GET', path = '/') =>
    new Promise<{ status: number; csp: string; body: string }>((resolve, reject) => {
      const url = new URL(path, page.url);
      request(url, { method, headers: { ...headers } }, (answer) => {
        let body = '';
        answer.setEncoding('utf8').on('data', (text: string) => (body += text));
        answer.on('end', () =>
          resolve({
            status: answer.statusCode ?? 0,
            csp: String(answer.headers['content-security-policy']),
            body,
          }),
        );
      })
        .on('error', reject)
        .end();
    });
  const good = await ask({});
  assert.equal(good.status, 200);
  assert.match(good.body, /demo-1/);
  assert.match(good.csp, /default-src 'none'/);
  assert.equal((await ask({ host: 'evil.example:80' })).status, 421);
  assert.equal((await ask({ host: 'localhost:1' })).status, 200);
  assert.equal((await ask({}, 'POST')).status, 404);
});

test('an error replaces the status, and stays text', async (t) => {
  const page = await serveStatusPage(0, () => Promise.reject(new Error('<refused>')));
  t.after(() => page.close());
  assert.match(await updateOf(page), /No status.*&#60;refused/);
});

test('the page shows a condition that reports a problem by being True', () => {
  const conditions = [
    { type: 'Ready', status: 'True', reason: 'AllMembersReady', message: 'All members are up.' },
    { type: 'TablesEmptied', status: 'True', reason: 'NonInnodbTables', message: 'shop.log' },
  ];
  const page = renderClusters([{ ...VIEW, cluster: { ...VIEW.cluster, status: { conditions } } }]);
  assert.match(page, /<li>shop\.log/);
  assert.doesNotMatch(page, /All members are up/);
});

test('the steps of a failover are shown in words', () => {
  const page = renderClusters([VIEW]);
  assert.match(page, /new primary applied its relay log <b>50 ms/);
  assert.doesNotMatch(page, /drained/);
});

test('only requests read the findings, all tabs share a reading, and a failure is shown', async (t) => {
  const findings = t.mock.fn(() => Promise.reject(new Error('forbidden')));
  const page = await serveStatusPage(0, () => [VIEW], { ...LOCAL_SOURCE, findings });
  t.after(() => page.close());
  const state = () => updateOf(page);
  let nowMs = 0;
  t.mock.method(performance, 'now', () => nowMs);
  assert.equal(findings.mock.callCount(), 0);
  assert.match(await state(), /Checking the clients/);
  assert.match(await state(), /Cannot check the clients: forbidden/);
  assert.equal(findings.mock.callCount(), 1);
  nowMs = 60_000;
  assert.match(await state(), /Checking the clients/);
});

test('another user of the machine gets no history and no findings, and a wrong period is refused', async (t) => {
  const history = async () => assert.fail('no history may be read');
  const page = await serveStatusPage(0, () => [VIEW], { ...LOCAL_SOURCE, history });
  t.after(() => page.close());
  const url = (query: string) => `${page.url}history?cluster=default/demo&${query}`;
  for (const query of ['', 'since=x&until=y', 'since=1&until=2'])
    assert.equal((await fetch(url(query))).status, 400, query);
  assert.match(await (await fetch(`${page.url}uplot.js`)).text(), /uPlot/);
  // Only root can start a process as another user.
  if (process.getuid() !== 0) return;
  const { port } = new URL(page.url);
  const ask = async (path) => {
    const script = `exec 3<>/dev/tcp/127.0.0.1/${port}; printf 'GET ${path} HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3; cat <&3`;
    return (await promisify(execFile)('bash', ['-c', script], { uid: 65_534, cwd: '/' })).stdout;
  };
  assert.match(await ask('/history'), /^HTTP\/1.1 403.*Only the user who started/s);
  assert.match(await ask('/events'), /Only the user who started this page can check the clients/);
});
