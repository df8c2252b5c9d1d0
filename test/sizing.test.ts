/** The tables of docs/guides/sizing.md, against the code that they are derived from. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { DEFAULT_MYSQL_CLUSTER_SPEC } from '../lib/api/src/defaults/mysql-cluster.ts';
import { LATEST_DEFAULTS_VERSION } from '../lib/api/src/defaults/versions.ts';
import { spareMib } from '../lib/api/src/my-cnf/memory.ts';
import { readQuantity } from '../lib/api/src/quantity.ts';
import { renderMyCnf } from '../lib/api/src/render-my-cnf.ts';
import { memoryShortage, reservedMib } from '../lib/api/src/worker-memory.ts';

const PAGE = readFileSync(new URL('../docs/guides/sizing.md', import.meta.url), 'utf8');
const workerMib = (name) => reservedMib({ [name]: true }, LATEST_DEFAULTS_VERSION);

/** The cells of the table whose first column has that heading. */
function rowsOf(heading) {
  const table = PAGE.split('\n\n').find((block) => block.startsWith(`| ${heading} |`));
  const lines = table.split('\n').slice(2);
  assert.ok(lines.length > 0);
  return lines.map((line) => line.slice(2, -2).split(' | '));
}

function plannedRow(limit) {
  const memoryBytes = readQuantity(limit);
  const archiver = workerMib('archiver');
  const myCnf = renderMyCnf({
    spec: DEFAULT_MYSQL_CLUSTER_SPEC,
    serverId: 1,
    ports: { mysql: 3306, admin: 33062, mysqlHost: '127.0.0.1', adminHost: '127.0.0.1' },
    dataDir: '/data',
    tls: null,
    logFile: null,
    resources: { memoryBytes, reservedMib: archiver },
  });
  const mibOf = (name) => Number(new RegExp(`^${name} = (\\d+)M$`, 'm').exec(myCnf)[1]);
  const pool = mibOf('innodb_buffer_pool_size');
  const free = Math.round(spareMib(memoryBytes, null, archiver)) - archiver;
  const rest = memoryBytes / 2 ** 20 - pool - archiver - free;
  const cells = [pool, rest, archiver, free, mibOf('innodb_redo_log_capacity')];
  return [limit, ...cells.map((mib) => mib.toLocaleString('en-US'))];
}

test('the sizing page divides each memory limit as the memory plan does', () => {
  const rows = rowsOf('Limit');
  assert.deepEqual(
    rows,
    rows.map(([limit]) => plannedRow(limit)),
  );
});

test('the sizing page gives each worker the memory that the plan reserves', () => {
  assert.deepEqual(
    rowsOf('Worker').map((cells) => Number(cells.at(-1))),
    ['archiver', 'binlogEndpoint', 'queryLogs'].map(workerMib),
  );
});

test('the sizing page names the limit that MemoryLow advises for a cluster with backups', () => {
  const [, least] = /A cluster with backups needs at least (\w+)/.exec(PAGE);
  const { mysql } = DEFAULT_MYSQL_CLUSTER_SPEC;
  const spec = {
    ...DEFAULT_MYSQL_CLUSTER_SPEC,
    mysql: { ...mysql, resources: { requests: {}, limits: { memory: '512Mi' } } },
    backup: {},
  };
  const { problem } = memoryShortage(spec, LATEST_DEFAULTS_VERSION);
  assert.match(problem, new RegExp(`raise it to ${least}$`));
});
