/** The settings and the disk that a local test cluster runs with (test/support/README.md). */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord } from '@radondb/api';
import { parseAllDocuments } from 'yaml';
import { clustersToStart, SAMPLE } from '../../../cli/src/up/clusters-to-start.ts';
import { compile } from '../../chaos/compile.ts';
import mysql, { type ConnectionOptions } from '../mysql/mysql2.ts';

const PRODUCTION = join(import.meta.dirname, '../../../manifests/samples/production.yaml');
/** These need a bucket, volumes or nodes, depend on the day of the week, or are the test's choice. */
const OMITTED = /^(backup|storage|pod|maintenance|verify|replicas|deletionProtection)$/;

export interface ProfileOptions {
  /** The default is RADONDB_TEST_SETTINGS. */
  readonly settings?: 'default' | 'production';
  /** For clusters that name none, unless the settings are `production`. */
  readonly durability?: 'standard';
  /** How much longer each sync takes. The default is RADONDB_TEST_SYNC_MS. */
  readonly syncMs?: number;
  /** Leaves out `tls`, for a test of unencrypted sessions. */
  readonly allowsPlaintext?: boolean;
  /** Leaves out `routing`, for a release that has no proxy Deployment. */
  readonly lacksProxy?: boolean;
}

const objectsIn = (file: string) =>
  parseAllDocuments(readFileSync(file, 'utf8')).flatMap((it) => it.toJS() ?? []);

function merged(base, own) {
  if (!isRecord(base) || !isRecord(own)) return own === undefined ? base : own;
  const keys = Object.keys({ ...base, ...own });
  return Object.fromEntries(keys.map((key) => [key, merged(base[key], own[key])]));
}

function productionSpec(version?: string) {
  const { spec } = objectsIn(PRODUCTION).find(({ kind }) => kind === 'MysqlCluster');
  delete spec.mysql.version;
  if (version === '8.4') delete spec.mysql.config.innodb_native_foreign_keys;
  return Object.fromEntries(Object.entries(spec).filter(([key]) => !OMITTED.test(key)));
}

export class Profile {
  readonly settings: 'default' | 'production';
  readonly syncMs: number;
  readonly #durability: 'standard' | undefined;
  readonly #allowsPlaintext: boolean;
  readonly #lacksProxy: boolean;
  /** What a mysql2 client needs. It does not verify the CA, which many tests replace. */
  readonly client: { readonly ssl?: { readonly rejectUnauthorized: boolean } };

  constructor(options: ProfileOptions = {}, env = process.env) {
    const settings = options.settings ?? (env['RADONDB_TEST_SETTINGS'] || 'default');
    const isKnown = settings === 'default' || settings === 'production';
    assert.ok(isKnown, `RADONDB_TEST_SETTINGS must be default or production, not ${settings}`);
    this.settings = settings;
    this.syncMs = options.syncMs ?? Number(env['RADONDB_TEST_SYNC_MS'] ?? 0);
    assert.ok(this.syncMs >= 0, 'RADONDB_TEST_SYNC_MS must be a number of milliseconds');
    this.#durability = settings === 'default' ? options.durability : undefined;
    this.#allowsPlaintext = options.allowsPlaintext === true;
    this.#lacksProxy = options.lacksProxy === true;
    this.client =
      settings === 'production' && !this.#allowsPlaintext
        ? { ssl: { rejectUnauthorized: false } }
        : {};
  }

  toString(): string {
    const durability = this.#durability ? ` with ${this.#durability} durability` : '';
    return `${this.settings} settings${durability}, ${this.syncMs} ms added to each sync`;
  }

  /** The spec of a MysqlCluster. The fields of `own` win. */
  spec(own: object = {}, version = own.mysql?.version) {
    if (this.#durability) return merged({ ha: { durability: this.#durability } }, own);
    if (this.settings !== 'production') return own;
    const { tls, ...rest } = productionSpec(version);
    if (this.#lacksProxy) delete rest.routing;
    return merged(this.#allowsPlaintext ? rest : { tls, ...rest }, own);
  }

  /** Any Kubernetes object. Only a MysqlCluster is changed. */
  object(own) {
    return own.kind === 'MysqlCluster' ? { ...own, spec: this.spec(own.spec) } : own;
  }

  /** For a cluster from a sample, whose fields are not a test's choice: the profile wins. */
  over(sample: object) {
    return merged(sample, { spec: this.spec({}, sample.spec?.mysql?.version) });
  }

  /** The arguments and the environment of `radondb up`. The files that they name are put in `folder`. */
  async up(args: readonly string[], env: NodeJS.ProcessEnv, folder: string) {
    const result = { args: [...args], env: { ...env } };
    if (this.settings === 'production' || this.#durability) {
      const at = args.findIndex((it) => it === '-f' || it === '--file');
      const objects =
        at < 0
          ? (await clustersToStart(SAMPLE, env)).clusters.map((it) => this.over(it))
          : objectsIn(result.args.splice(at, 2)[1]!).map((it) => this.object(it));
      const file = join(folder, 'with-profile.yaml');
      writeFileSync(file, objects.map((it) => JSON.stringify(it)).join('\n---\n'));
      result.args.push('--file', file);
    }
    if (this.syncMs > 0) {
      const us = Math.round(this.syncMs * 1_000);
      const library = join(folder, `slow-sync-${us}.so`);
      if (!existsSync(library))
        await compile('slow-sync.c', library, ['-shared', '-fPIC', `-DDELAY_US=${us}`]);
      result.env['LD_PRELOAD'] = [env['LD_PRELOAD'], library].filter(Boolean).join(':');
    }
    return result;
  }
}

/** Connects with TLS if the environment's profile requires it and `options` have no `ssl`. */
export async function connectMysql(options: ConnectionOptions) {
  if (options.ssl !== undefined) return await mysql.createConnection(options);
  return await mysql.createConnection({ ...options, ...new Profile().client }).catch((error) => {
    // The source of a migration may have no TLS.
    if (error.code !== 'HANDSHAKE_NO_SSL_SUPPORT') throw error;
    return mysql.createConnection(options);
  });
}
