/** Good and bad settings, certificates, passwords and accounts. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { conditionOf, holds, Refusal, until } from '../../support/sites/site.ts';
import type { Action } from '../plan.ts';
import { WAIT } from './operations.ts';

const config = (values: object) => ({ mysql: { config: values } });

/** Each site gets the change, as from one commit. */
const changing = (name: string, changes: readonly object[], claims: string[] = []): Action => ({
  name,
  claims,
  async run({ stage, random }) {
    const change = random.pick(changes);
    for (const site of stage.sites) await site.change(change);
    return JSON.stringify(change);
  },
});

export const SETTINGS: readonly Action[] = [
  changing('dynamic-setting', [
    ...[200, 300].map((it) => config({ max_connections: it })),
    ...[600, 900].map((it) => config({ wait_timeout: it })),
    ...[true, false].map((enabled) => ({ logs: { audit: { enabled }, slow: { enabled } } })),
    ...[true, false].map((enabled) => ({ routing: { proxy: { enabled } } })),
    ...['0s', '2s'].map((delay) => ({ ha: { failover: { delay } } })),
  ]),
  changing('static-setting', [
    ...['ON', 'OFF'].map((it) => config({ binlog_transaction_compression: it })),
    ...[2, 3].map((it) => config({ innodb_read_io_threads: it })),
    ...['strict', 'standard'].map((durability) => ({ ha: { durability } })),
  ]),
  changing('tls-setting', [
    ...['required', null].map((mode) => ({ tls: { mode } })),
    ...[['db.example.com'], null].map((extraNames) => ({ tls: { extraNames } })),
  ]),
  {
    name: 'invalid-setting',
    isInLastRelease: true,
    async run({ site, random }) {
      const values = random.pick([{ max_conections: 9 }, { sync_binlog: 0 }, { sql_mode: 'NONE' }]);
      await assert.rejects(site.change(config(values)), (error) => {
        return error instanceof Refusal && error.message.includes(Object.keys(values)[0]!);
      });
    },
  },
  {
    name: 'rejected-setting',
    // Other actions would wait for the rolling restart that it stops.
    claims: ['voters'],
    async run({ site }) {
      await site.change(config({ replica_type_conversions: 'NO_SUCH' }));
      const stalled = await site.waitFor('the setting is reported', (it) => holds(it, 'Stalled'));
      await site.change(config({ replica_type_conversions: null }));
      assert.match(conditionOf(stalled, 'Stalled').message, /NO_SUCH/);
    },
  },
  {
    name: 'rotate-ca',
    async run({ site }) {
      const former = site.ca();
      await site.command('rotate-ca', 'demo', '--overlap', '3s', ...WAIT);
      await until('the CA bundle has changed', async () => site.ca() !== former);
    },
  },
  {
    name: 'rotate-password',
    claims: ['credentials'],
    async run({ site, stage }) {
      const password = async () => (await site.get('secrets/demo-credentials')).data.password;
      const former = await password();
      const annotations = { 'radondb.com/rotate-credentials': randomUUID() };
      await site.patch('mysqlclusters/demo', { metadata: { annotations } });
      await site.waitFor('the request is seen', () => true);
      await until('the password has changed', async () => {
        const { operations = [] } = (await site.cluster()).status;
        const id = Object.values(annotations)[0];
        const refused = operations.find((it) => it.id === id && it.state === 'Refused');
        if (refused) throw new Refusal(refused.message);
        return (await password()) !== former;
      });
      await site.patch('secrets/demo-credentials', { data: { 'previous-password': null } });
      stage.formerAppPasswords.push(atob(former));
      if (stage.sites.length > 1) await stage.pair('--secrets-only');
    },
  },
  {
    name: 'create-account',
    claims: ['accounts'],
    isInLastRelease: true,
    async run({ stage, random }) {
      const name = `user${random.integer(1, 3)}`;
      await stage.setAccount(name, randomUUID());
      return name;
    },
  },
  {
    name: 'change-account',
    claims: ['accounts'],
    isInLastRelease: true,
    async run({ stage, random }) {
      const declared = [...stage.accounts].filter(([, it]) => it.password !== null);
      const [name] = random.pick(declared);
      await stage.setAccount(name, randomUUID());
      return name;
    },
  },
  {
    name: 'delete-account',
    claims: ['accounts'],
    isInLastRelease: true,
    async run({ stage, random }) {
      const users = [...stage.accounts].filter(([name, it]) => /^user/.test(name) && it.password);
      if (users.length === 0) return 'There is none to delete.';
      const [name] = random.pick(users);
      await stage.setAccount(name, null);
      return name;
    },
  },
];
