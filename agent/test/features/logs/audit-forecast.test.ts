import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api/gtid';
import { AccountAudit } from '../../../src/features/logs/account-audit.ts';
import { AuditForecast } from '../../../src/features/logs/audit-accounts.ts';

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';

test('a delayed replica logs until it has applied what its primary wrote while logging', () => {
  const primary = { executed: `${UUID}:1-5`, auditsAccounts: false };
  let [applied, lagMs, isOn] = [1, 0, false];
  const forecast = new AuditForecast(
    {
      cluster: () => ({ epoch: 1, lineage: [{ epoch: 1, primary: 'a' }] }),
      health: () => ({ health: primary, ageMs: 0 }),
      observation: () => ({ executed: parseGtidSet(`${UUID}:1-${applied}`) }),
      role: () => ({ name: 'replica' }),
      lagMs: () => lagMs,
    },
    'b',
  );
  const step = (change = {}) => {
    Object.assign(primary, change);
    isOn = forecast.update({ isOn, hasPolicyTable: true });
    return isOn;
  };
  assert.equal(step(), false);
  assert.equal(step({ auditsAccounts: true }), true);
  assert.equal(step({ auditsAccounts: false, executed: `${UUID}:1-9` }), true);
  applied = 8;
  assert.equal(step({ executed: `${UUID}:1-20` }), true);
  [applied, lagMs] = [9, null];
  assert.equal(step(), true);
  lagMs = 0;
  assert.equal(step(), false);
});

test('a member that is cut off logs, but only if an account has ever had a policy', () => {
  const inTouch = {
    cluster: () => ({ epoch: 1, lineage: [{ epoch: 1, primary: 'a' }] }),
    health: () => ({ health: { executed: '' }, ageMs: 500 }),
    observation: () => ({ executed: new Map() }),
    role: () => ({ name: 'replica' }),
    lagMs: () => 0,
  };
  const standby = { cluster: () => ({ ...inTouch.cluster(), site: { role: 'standby' } }) };
  const rounds = (view, hasPolicyTable) => {
    const forecast = new AuditForecast({ ...inTouch, ...view }, 'b');
    return [1, 2, 3].map(() => forecast.update({ isOn: false, hasPolicyTable }));
  };
  const [never, always] = [Array(3).fill(false), Array(3).fill(true)];
  for (const [view, expected] of [
    [{}, never],
    [{ health: () => null }, always],
    [{ health: () => ({ health: { executed: '' }, ageMs: 3_000 }) }, always],
    // A switchover takes the role away only for a moment.
    [{ role: () => null }, [false, false, true]],
    [{ ...standby, peerSite: () => ({ status: {}, ageMs: 500 }) }, never],
    [{ ...standby, peerSite: () => ({ status: {}, ageMs: 1_500 }) }, always],
  ]) {
    assert.deepEqual(rounds(view, true), expected);
    assert.deepEqual(rounds(view, false), never);
  }
});

test('an account that has expired before a lagging member receives it is audited', async () => {
  const audit = new AccountAudit();
  const policies = [];
  const session = { rows: async (sql) => (sql.startsWith('TABLE') ? policies : []) };
  await audit.refresh(session);
  policies.push({ user: 'late', uid: 'u', expires_at_ms: 1, audit: 'WithValues', person: null });
  await audit.refresh(session);
  assert.deepEqual([...audit.accounts.byUser.keys()], ['late']);
});
