/** Everything that a rehearsal runs, and what it has declared. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { LOCAL_STORE } from '@radondb/api';
import { generateIdentity, generateX25519Identity, identityToRecipient } from 'age-encryption';
import type { LoopbackNetwork } from '../chaos/network.ts';
import type { Random } from '../checker/random.ts';
import type { Json } from '../integration/controller/api-call.ts';
import { type Minio, startMinio } from '../support/backup/minio.ts';
import { DemoCluster } from '../support/cluster/radondb-command.ts';
import { holds, manifest, Site, until } from '../support/sites/site.ts';
import type { Consumer } from './consumer.ts';
import type { Ledger } from './ledger.ts';
import { Load } from './load.ts';
import type { Setting } from './plan.ts';

export interface Account {
  /** Null once the MysqlUser has been deleted. */
  password: string | null;
  readonly former: string[];
}

const INIT_SQL = `CREATE TABLE IF NOT EXISTS initialized (id INT AUTO_INCREMENT KEY);
INSERT INTO initialized VALUES ();`;
const CONFIG = { default_time_zone: 'Asia/Shanghai', innodb_ft_min_token_size: 2 };
export const BACKUPS_KEPT = { last: 2, for: '1m' };
export const clusterRef = { name: 'demo' };

export class Stage {
  readonly setting: Setting;
  readonly network: LoopbackNetwork | null;
  readonly load: Load;
  /** The active site comes first. */
  sites: Site[] = [];
  readonly accounts = new Map<string, Account>();
  readonly formerAppPasswords: string[] = [];
  /** Passwords of MysqlUser accounts that every member has been seen to refuse. */
  withdrawn: { user: string; password: string }[] = [];
  consumer: Consumer | null = null;
  minio: Minio | null = null;
  /** What is installed: the last release, the current operator with its agents, or only the current code. */
  release: 'last' | 'mixed' | 'current';
  /** The in-place restore whose outcome is pending. */
  pendingRestore: string | null = null;
  /** When the data last went back, or its archive moved. Earlier times are not restored. */
  timelineSinceMs = Date.now();
  /** The consumer may be refused, because it has discarded transactions. */
  hasRolledBack = false;
  /** Every member of every site had the writes that were acknowledged before this time. */
  checkedAtMs = 0;
  readonly #secrets: Record<string, Record<string, string>> = {};

  constructor(setting: Setting, random: Random, network: LoopbackNetwork | null) {
    this.setting = setting;
    this.network = network;
    this.release = setting.kind === 'operator-upgrade' ? 'last' : 'current';
    this.load = new Load(() => this.active, random, setting.seed);
  }

  get active(): Site {
    return this.sites[0]!;
  }

  get standby(): Site {
    return this.sites[1]!;
  }

  /** @param releasedRoot the checkout of the last release, for an upgrade of the operator */
  async start(releasedRoot: string | null): Promise<void> {
    const spec = await this.#spec();
    const sites = (self, peer) => ({
      ...{ self, peer: { name: peer }, secretName: 'demo-link', active: 'east', term: 1 },
    });
    const profile = { lacksProxy: releasedRoot !== null };
    const siteOf = (name, own) =>
      new Site(name, { runtime: new DemoCluster({}, profile), clusterName: 'demo', spec: own });
    this.sites =
      this.setting.kind === 'sites'
        ? [
            siteOf('east', { ...spec, sites: { ...sites('east', 'west'), waitForPeer: false } }),
            siteOf('west', { ...spec, replicas: 1, sites: sites('west', 'east') }),
          ]
        : [siteOf('east', spec)];
    if (releasedRoot !== null) {
      this.active.runtime.main = join(releasedRoot, 'cli/src/main.ts');
      this.active.isReleased = true;
    }
    await this.active.up(() => this.#putSecrets(this.active));
    await this.sites[1]?.up(async () => {
      await this.#putSecrets(this.standby);
      await until('the standby is declared', this.standby.cluster);
      await this.pair();
    });
    for (const site of this.sites) await this.declare(site);
    for (const name of ['orders', 'user1']) await this.setAccount(name, randomUUID());
    if (this.release === 'current') await this.enableBinlogEndpoint();
    await this.load.start();
  }

  async #spec(): Promise<Json> {
    const { kind, store, isEncrypted, hasOwnSettings } = this.setting;
    const backup: Json = { store: LOCAL_STORE };
    if (store === 's3') {
      this.minio = await startMinio();
      const { accessKeyId, secretAccessKey } = this.minio.credentials;
      this.#secrets.s3 = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
      backup.store = { s3: { ...this.minio.settings.s3, credentialsSecret: 's3' } };
    }
    if (isEncrypted) {
      // 0.6.0 refuses post-quantum recipients.
      const generate = kind === 'operator-upgrade' ? generateX25519Identity : generateIdentity;
      const identity = await generate();
      const recipients = [await identityToRecipient(identity)];
      this.#secrets.age = { identity };
      backup.encryption = { recipients, identitySecret: 'age' };
    }
    return {
      replicas: 3,
      mysql: {
        version: kind === 'mysql-upgrade' ? '8.4' : '9.7',
        ...(hasOwnSettings && { config: CONFIG }),
      },
      backup,
      initSql: { sql: INIT_SQL },
      ...(kind !== 'sites' && this.release === 'current' && this.optionalRestore),
    };
  }

  readonly optionalRestore = { bootstrap: { restore: { optional: true } } };

  async #putSecrets(site: Site): Promise<void> {
    await until('the API server has started', site.cluster);
    for (const [name, values] of Object.entries(this.#secrets)) await site.putSecret(name, values);
  }

  /** Applies everything but the MysqlCluster, as a GitOps tool does. */
  async declare(site: Site): Promise<void> {
    await this.#putSecrets(site);
    const schedule = { clusterRef, schedule: '*/7 * * * *', verify: false, keep: BACKUPS_KEPT };
    await site.create(manifest('BackupSchedule', 'often', schedule));
    for (const [name, { password }] of this.accounts)
      if (password !== null) await this.#declareAccount(site, name, password);
  }

  async pair(...options: string[]): Promise<void> {
    const peer = ['--peer-data', this.standby.runtime.data, '--timeout', '200s'];
    await this.active.command('site', 'pair', 'demo', ...peer, ...options);
    if (this.#secrets.age === undefined) return;
    const key = { 'archive.key': this.#secrets.age.identity };
    for (const site of this.sites) await site.putSecret('demo-link', key);
  }

  async enableBinlogEndpoint(): Promise<void> {
    for (const site of this.sites) await site.change({ binlog: { endpoint: true } });
    await this.setAccount('cdc', randomUUID());
  }

  /** Creates an account, changes its password, or deletes it if the password is null. */
  async setAccount(name: string, password: string | null): Promise<void> {
    const account = this.accounts.get(name) ?? { password: null, former: [] };
    this.accounts.set(name, account);
    if (account.password !== null) account.former.push(account.password);
    account.password = password;
    for (const site of this.sites) {
      if (password !== null) await this.#declareAccount(site, name, password);
      else for (const kind of ['mysqlusers', 'secrets']) await site.delete(`${kind}/${name}`);
    }
  }

  async #declareAccount(site: Site, name: string, password: string): Promise<void> {
    await site.putSecret(name, { password });
    const access =
      name === 'cdc'
        ? { binlogAccess: true, grants: [{ schema: '*', privileges: ['SELECT'] }] }
        : { grants: [{ schema: 'app', privileges: ['SELECT', 'INSERT'] }] };
    const rights = name === 'admin' ? { administrator: true } : access;
    const spec = { clusterRef, passwordSecretRef: { name }, keepOldPassword: '0s', ...rights };
    await site.create(manifest('MysqlUser', name, spec));
  }

  /** Tells the ledger of a rollback, once the clients have seen the new data. */
  async rolledBack(record: (ledger: Ledger) => number): Promise<string> {
    await this.load.writes();
    [this.hasRolledBack, this.timelineSinceMs] = [true, Date.now()];
    return `${record(this.load.ledger)} acknowledged writes were discarded, as reported.`;
  }

  /** Until each site is ready and has nothing left to do. */
  async settled(): Promise<void> {
    for (const site of this.sites) {
      await site.waitFor('the cluster is Ready', (cluster) => {
        const { operations = [], upgrade } = cluster.status;
        const isBusy = upgrade !== undefined || operations.some((it) => it.state === 'Running');
        return holds(cluster, 'Ready') && holds(cluster, 'ConfigApplied') && !isBusy;
      });
    }
  }

  async close(): Promise<void> {
    await this.load.stop();
    await this.consumer?.stop();
    for (const { runtime } of this.sites) await runtime.close();
    await this.minio?.stop();
  }
}
