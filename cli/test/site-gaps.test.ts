/** What the site commands say about a site that is not ready to be the active one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiError } from '@radondb/kube';
import { warnOfGaps, warnOfKnownGaps } from '../src/sites/gaps.ts';
import { silentTerminal } from './run-cli.ts';

const backup = { store: {} };
const anObject = (kind, name, spec = {}, namespace = 'shop') => ({
  kind,
  metadata: { name, namespace },
  spec: { clusterRef: { name: 'shop', namespace: 'shop' }, ...spec },
});
const NIGHTLY = anObject('BackupSchedule', 'nightly');

function aSite(self, { spec = {}, objects = [], conditions = [], mayList = () => true } = {}) {
  const list = async ({ kind }, { namespace }) => {
    if (!mayList(namespace)) throw new ApiError({ code: 403, reason: 'Forbidden', message: 'no' });
    return { items: objects.filter((it) => it.kind === kind) };
  };
  const cluster = { metadata: { name: 'shop' }, spec, status: { conditions } };
  return { access: { client: { list }, namespace: 'shop', call: {} }, cluster, sites: { self } };
}

async function warnings(east, west) {
  let text = '';
  const terminal = { ...silentTerminal(), err: (line) => (text += line) };
  await warnOfGaps(aSite('east', east), aSite('west', west), terminal);
  return text;
}

test('a target without a store or without a schedule is named', async () => {
  const east = { spec: { backup }, objects: [NIGHTLY] };
  assert.match(await warnings(east, {}), /warning: Site west has no spec.backup/);
  const suspended = anObject('BackupSchedule', 'nightly', { suspend: true });
  const ofAnother = anObject('BackupSchedule', 'other', { clusterRef: { name: 'other' } });
  assert.match(
    await warnings(east, { spec: { backup }, objects: [suspended, ofAnother] }),
    /Site west has no active BackupSchedule/,
  );
  assert.equal(await warnings(east, east), '');
  assert.equal(await warnings({}, {}), '');
});

test('MysqlUsers that the target lacks are named, as far as the user may list them', async () => {
  const [orders, tenant] = [
    anObject('MysqlUser', 'orders'),
    anObject('MysqlUser', 'a', {}, 'team'),
  ];
  const east = { objects: [orders, tenant] };
  assert.match(await warnings(east, { objects: [orders] }), /has no MysqlUser team\/a\. /);
  assert.equal(await warnings(east, { mayList: () => false }), '');
});

test('a list that fails does not stop a switch', async () => {
  const mayList = () => {
    throw new ApiError({ code: 504, reason: 'Timeout', message: 'too slow' });
  };
  const text = await warnings({ spec: { backup }, mayList }, {});
  assert.match(text, /warning: Site west has no spec.backup/);
  assert.match(text, /warning: Cannot compare the MysqlUsers of the sites: .*too slow/);
});

test('a promotion repeats what the site knows of its gaps', () => {
  const conditions = [{ type: 'SiteBackupsMatch', status: 'False', message: 'No backups.' }];
  const lines = [];
  const terminal = { ...silentTerminal(), err: (line) => lines.push(line) };
  warnOfKnownGaps(aSite('west', { conditions }), terminal);
  assert.deepEqual(lines, ['warning: No backups.\n']);
});
