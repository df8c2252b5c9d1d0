import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needsAttention } from '../src/condition-types.ts';
import { computeStatus } from '../src/status.ts';
import { validateMysqlCluster, validateMysqlClusterUpdate } from '../src/validate/mysql-cluster.ts';
import { aCluster, aMemberReport, aMysqlReport, UUID } from './builders.ts';

const WEST = { self: 'west', peer: { name: 'east' }, secretName: 'link', active: 'east', term: 1 };
const SITE = { role: 'standby', active: 'east', term: 1, lead: 'demo-0' };
const UP = {
  problem: null,
  peer: { role: 'active', term: 1 },
  lag: { seconds: 0, transactions: 0 },
  credentialsDiffer: false,
};
const problem = { reason: 'PeerUnreachable', message: 'Cannot reach east.' };
const DOWN = { problem, peer: null, lag: null, credentialsDiffer: false };

function statusOf({ spec = { sites: WEST }, site = {}, link = UP, lead = {} } = {}) {
  const all = { link, site: { ...SITE, token: null, loss: null, diverged: null, ...site } };
  const reports = [
    aMemberReport({ member: 'demo-0', role: 'primary', ...all, ...lead }),
    aMemberReport({ member: 'demo-1', ...all }),
    aMemberReport({ member: 'demo-2', ...all }),
  ];
  return computeStatus({
    cluster: aCluster(spec),
    reports: new Map(reports.map((it) => [it.member, it])),
    now: '2026-11-22T10:00:00Z',
    previous: undefined,
  });
}

function condition({ conditions }, type) {
  const found = conditions.find((it) => it.type === type);
  return `${found?.status} ${found?.reason}`;
}

test('a standby that follows is Ready, has no primary and needs no attention', () => {
  const status = statusOf();
  assert.equal(condition(status, 'Ready'), 'True AllMembersReady');
  assert.equal(condition(status, 'Available'), 'False Standby');
  assert.equal(status.primary, undefined);
  assert.deepEqual(status.conditions.filter(needsAttention), []);
  assert.deepEqual([status.sites.via, status.sites.lagSeconds], ['link', 0]);
});

test('a transaction that cannot cross the link is named with its size', () => {
  const status = statusOf({ link: { ...UP, interrupted: { gtid: `${UUID}:7`, bytes: 240e6 } } });
  assert.equal(condition(status, 'Ready'), 'False TransferInterrupted');
  const { message } = status.conditions.find((it) => it.type === 'StandbyCurrent');
  assert.match(message, /:7 \(228.9 MiB\) from east was interrupted repeatedly/);
});

test('settings that differ need attention, and leave both sites Ready', () => {
  const settingsDiffer = [{ name: 'sql_mode', here: '', there: 'ANSI' }];
  const status = statusOf({ link: { ...UP, settingsDiffer } });
  assert.equal(condition(status, 'Ready'), 'True AllMembersReady');
  const [{ message }] = status.conditions.filter(needsAttention);
  assert.match(message, /sql_mode is "" here and "ANSI" at east/);
});

test('while the link is down, the lag is unknown and the standby is not Ready', () => {
  const mysql = aMysqlReport({ ioRunning: false, lastError: 'error reconnecting' });
  const status = statusOf({ link: DOWN, lead: { mysql } });
  const { link, lagSeconds, lagTransactions, via } = status.sites;
  assert.deepEqual(
    [link, lagSeconds, lagTransactions, via],
    ['Down', undefined, undefined, undefined],
  );
  assert.equal(condition(status, 'Ready'), 'False PeerUnreachable');
  assert.equal(condition(status, 'StandbyCurrent'), 'Unknown LagUnknown');
  assert.equal(status.readyMembers, '3/3');
  const archived = statusOf({ link: { ...DOWN, archive: { applied: true } }, lead: { mysql } });
  assert.deepEqual([archived.sites.via, archived.sites.lagSeconds], ['archive', undefined]);
});

test('a standby that lags or has stopped is not Ready', () => {
  const lagging = statusOf({ link: { ...UP, lag: { seconds: 31, transactions: 9 } } });
  assert.equal(condition(lagging, 'Ready'), 'False StandbyLagging');
  const mysql = aMysqlReport({ sqlRunning: false, lastError: '1062: Duplicate entry' });
  assert.equal(condition(statusOf({ lead: { mysql } }), 'Ready'), 'False StandbyStopped');
});

test('an applier that is stopped for a replay of the archive is not a failure', () => {
  const mysql = aMysqlReport({ ioRunning: false, sqlRunning: false, lastError: '2003: no route' });
  const current = (link, applierStopped) => {
    const archive = { applied: true };
    const status = statusOf({ link: { ...link, archive }, lead: { mysql, applierStopped } });
    return condition(status, 'StandbyCurrent');
  };
  assert.equal(current(DOWN), 'Unknown LagUnknown');
  assert.equal(current(DOWN, '13121: Relay log read failure'), 'Unknown LagUnknown');
  assert.equal(current({ ...UP, lag: { seconds: 31, transactions: 9 } }), 'False StandbyLagging');
  assert.equal(current(UP, '1062: Duplicate entry'), 'False StandbyStopped');
});

test('the active site stays Ready without its standby', () => {
  const status = statusOf({
    spec: { sites: { ...WEST, active: 'west' } },
    site: { role: 'active', active: 'west', lead: null },
    link: DOWN,
    lead: { state: 'primary', mysql: aMysqlReport({ readOnly: false }) },
  });
  assert.equal(condition(status, 'Ready'), 'True AllMembersReady');
  assert.equal(condition(status, 'SiteLinked'), 'False PeerUnreachable');
});

test('an active site does not claim that a standby in a later term follows it', () => {
  const withPeerIn = (term) =>
    statusOf({
      spec: { sites: { ...WEST, active: 'west' } },
      site: { role: 'active', active: 'west', lead: null },
      link: { ...UP, peer: { role: 'standby', term } },
    });
  assert.equal(condition(withPeerIn(1), 'StandbyCurrent'), 'True StandbyFollowing');
  assert.equal(condition(withPeerIn(9), 'StandbyCurrent'), 'False StandbyStopped');
});

test('a switch that the members have not made yet is not Ready', () => {
  const status = statusOf({ spec: { sites: { ...WEST, active: 'west', term: 2 } } });
  assert.equal(condition(status, 'Ready'), 'False SiteSwitchPending');
});

test('a diverged site is stalled, lists its transactions and claims no lag', () => {
  const findings = [{ type: 'SiteBlocked', status: 'True', reason: 'Diverged', message: 'x' }];
  const site = { diverged: { gtids: `${UUID}:8-10`, evidence: null } };
  const status = statusOf({ site, lead: { findings } });
  assert.equal(condition(status, 'Stalled'), 'True Diverged');
  assert.deepEqual([status.sites.diverged.transactions, status.sites.lagSeconds], [3, undefined]);
});

test('a standby that was recreated without spec.sites is stalled until the field is back', () => {
  const status = statusOf({ spec: {}, link: null });
  assert.equal(condition(status, 'Stalled'), 'True SitesMissing');
  const restored = aCluster({ sites: WEST });
  assert.deepEqual(validateMysqlClusterUpdate({ ...aCluster(), status }, restored).problems, []);
  const [refusal] = validateMysqlClusterUpdate(aCluster(), restored).problems;
  assert.match(refusal.message, /a standby starts as a new, empty cluster/);
});

test('different application passwords and a forced promotion are warned of', () => {
  const status = statusOf({ link: { ...UP, credentialsDiffer: true } });
  assert.equal(condition(status, 'SiteCredentialsMatch'), 'False CredentialsDiffer');
  const forced = aCluster({ sites: { ...WEST, active: 'west', term: 2, force: { term: 2 } } });
  assert.match(validateMysqlCluster(forced).warnings[0].message, /east keeps accepting writes/);
});

test('what every member says about the site is reported once, without member names', () => {
  const message = 'This site is copying the data of east.';
  const findings = [{ type: 'SiteSwitching', status: 'True', reason: 'Seeding', message }];
  const reports = ['demo-0', 'demo-1'].map((member) => aMemberReport({ member, findings }));
  const { conditions } = computeStatus({
    cluster: aCluster({ sites: WEST }),
    reports: new Map(reports.map((it) => [it.member, it])),
    now: '2026-11-22T10:00:00Z',
    previous: undefined,
  });
  assert.equal(conditions.find(({ type }) => type === 'SiteSwitching')?.message, message);
});

test('a site that has removed its standby can be paired again only with its name and term', () => {
  const site = { role: 'active', active: 'west', term: 3, lead: null };
  const status = statusOf({ spec: {}, site });
  assert.deepEqual([status.sites, status.formerSite], [undefined, { name: 'west', term: 3 }]);
  const silent = { cluster: aCluster({}), reports: new Map(), now: '2026-11-22T10:01:00Z' };
  assert.deepEqual(computeStatus({ ...silent, previous: status }).formerSite, status.formerSite);
  const sites = { ...WEST, active: 'west', term: 3 };
  assert.equal(statusOf({ spec: { sites }, site }).formerSite, undefined);
  const refusals = (change) =>
    validateMysqlClusterUpdate(
      { ...aCluster({}), status },
      aCluster({ sites: { ...sites, ...change } }),
    ).problems.map(({ field, message }) => `${field} ${message}`);
  assert.deepEqual(refusals({}), []);
  assert.match(refusals({ term: 1 }).join(), /^spec\.sites\.term must be at least 3/);
  assert.match(refusals({ self: 'x', active: 'x' }).join(), /^spec\.sites\.self must be west/);
});

test('only a standby needs the key of the archive, and it stays Ready without it', () => {
  const link = { ...UP, archiveKeyProblem: 'No key' };
  assert.equal(condition(statusOf({ link }), 'SiteArchiveReadable'), 'False ArchiveKeyInvalid');
  assert.equal(condition(statusOf({ link }), 'Ready'), 'True AllMembersReady');
  const { conditions } = statusOf({ link, site: { role: 'active' } });
  assert.ok(conditions.every((it) => it.type !== 'SiteArchiveReadable'));
});
