/** Applies new certificates and `spec.tls.mode` without a restart, and reports what is in use. */
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { TlsFiles } from '@radondb/agent-client';
import { type MemberReport, TLS_FILES } from '@radondb/api';
import { MysqlStatementError, MysqlUnreachableError, quote, Sessions } from '@radondb/mysql/client';
import type { Logger } from '@radondb/runtime';
import { tickOrThrow, timeoutSignal } from '@radondb/runtime';
import { FolderChanges, readOrEmpty } from '@radondb/runtime/files';
import type { AgentConfig, AgentCredentials } from '../../config/agent-config.ts';
import { mysqlTlsPaths } from '../mysqld/tls-paths.ts';
import type { MysqldServer } from '../ports.ts';

const INTERVAL_MS = 1_000;
/** mysqld first waits for the handshakes that are in progress. */
const RELOAD_MS = 30_000;
/** mysqld logs each rejected attempt. */
const AFTER_REFUSAL_MS = 10_000;
const SSL_LIBRARY_ERROR = 3888;
/** The value is empty if mysqld has no TLS. */
const NOT_AFTER = `SELECT VALUE FROM performance_schema.tls_channel_status
  WHERE CHANNEL = 'mysql_main' AND PROPERTY = 'Ssl_server_not_after'`;

type TlsReport = NonNullable<MemberReport['tls']>;

export interface TlsReloaderParts {
  readonly config: Pick<AgentConfig, 'tls' | 'listen' | 'requireTls'>;
  readonly credentials: Pick<AgentCredentials, 'agent'>;
  /** Shared by raft, the API server and the client for the other agents. */
  readonly tls: TlsFiles;
  readonly server: Pick<MysqldServer, 'state' | 'generation' | 'sql'>;
  readonly log: Logger;
}

export class TlsReloader {
  readonly #parts: TlsReloaderParts;
  readonly #revisionFile: string;
  #report: TlsReport;
  /** Something has changed since mysqld was last known to be current. */
  #isServerStale = false;
  #wanted: TlsReport;
  #certFile: string;
  /** What this generation of mysqld presents. */
  #presented: { readonly generation: number; readonly expires: string | null } | null = null;
  #refused: TlsReport['refused'];

  /** Must be called before mysqld starts, which then reads this revision or a later one. */
  constructor(parts: TlsReloaderParts) {
    this.#parts = parts;
    this.#revisionFile = join(dirname(parts.config.tls.caFile), TLS_FILES.revision);
    const required = parts.config.requireTls === true;
    this.#wanted = { revision: readOrEmpty(this.#revisionFile), required };
    this.#report = { revision: '', required };
    this.#certFile = mysqlTlsPaths(parts.config.tls).certFile;
  }

  /** The controller takes the next step of a CA rotation when all members report the last one. */
  get report(): TlsReport {
    const [expires, refused] = [this.#isInspected() && this.#presented?.expires, this.#refused];
    return { ...this.#report, ...(expires && { expires }), ...(refused && { refused }) };
  }

  async run(signal: AbortSignal): Promise<void> {
    const changes = new FolderChanges(dirname(this.#revisionFile), signal);
    while (!signal.aborted) {
      const isApplied =
        !this.#isServerStale &&
        (this.#isInspected() || this.#parts.server.state !== 'up') &&
        this.#report === this.#wanted &&
        this.#wanted.required === (this.#parts.config.requireTls === true);
      if (changes.take() || !isApplied) await this.check(signal);
      await tickOrThrow(this.#refused ? AFTER_REFUSAL_MS : INTERVAL_MS, signal);
    }
  }

  /** If mysqld rejects the files, it keeps its certificate, and the report has the cause. */
  async check(signal: AbortSignal): Promise<void> {
    const { config, tls, server } = this.#parts;
    // Read first: the kubelet replaces all files at once, so the others are at least as new.
    const revision = await readFile(this.#revisionFile, 'utf8').catch(() => '');
    const required = config.requireTls === true;
    // A new file appears a moment after the others have changed.
    const { certFile } = mysqlTlsPaths(config.tls);
    const isSame = revision === this.#wanted.revision && required === this.#wanted.required;
    if (!isSame || certFile !== this.#certFile) {
      [this.#wanted, this.#certFile] = [{ revision, required }, certFile];
      this.#isServerStale = true;
    }
    if (revision !== this.#report.revision && !(await tls.refresh())) return;
    if (server.state === 'up' && !this.#isInspected()) await this.#inspect(signal);
    // A server that is down or starting serves nobody, and must not hold up a rotation.
    if (this.#isServerStale && server.state === 'up') {
      if (!(await this.#reloadServer(required, signal))) return;
      [this.#isServerStale, this.#presented] = [false, null];
      await this.#inspect(signal);
    }
    [this.#report, this.#refused] = [this.#wanted, undefined];
  }

  #isInspected(): boolean {
    const { state, generation } = this.#parts.server;
    return state === 'up' && generation === this.#presented?.generation;
  }

  async #inspect(signal: AbortSignal): Promise<void> {
    const { generation, sql } = this.#parts.server;
    const options = { signal: timeoutSignal(RELOAD_MS, signal) };
    const [row] = await sql.rows('read the certificate', NOT_AFTER, options).catch(() => []);
    if (row === undefined) return;
    const expires = row['VALUE'] ? new Date(String(row['VALUE'])).toISOString() : null;
    this.#presented = { generation, expires };
  }

  /** @returns false if mysqld does not answer, or rejects the files */
  async #reloadServer(required: boolean, signal: AbortSignal): Promise<boolean> {
    const { config, credentials, log } = this.#parts;
    const { caFile, certFile, keyFile } = mysqlTlsPaths(config.tls);
    using sessions = new Sessions({ ...config.listen.admin, ...credentials.agent });
    try {
      await sessions.use({ what: 'reload TLS', deadlineMs: RELOAD_MS, signal }, async (session) => {
        for (const [channel, ssl] of Object.entries({
          mysql_main: 'ssl',
          mysql_admin: 'admin_ssl',
        })) {
          await session.execute(
            `SET GLOBAL ${ssl}_ca=${quote(caFile)}, GLOBAL ${ssl}_cert=${quote(certFile)}, GLOBAL ${ssl}_key=${quote(keyFile)}`,
          );
          await session.execute(`ALTER INSTANCE RELOAD TLS FOR CHANNEL ${channel}`);
        }
        await session.execute(`SET GLOBAL require_secure_transport=${required ? 'ON' : 'OFF'}`);
      });
    } catch (error) {
      if (error instanceof MysqlUnreachableError) return false;
      if (!(error instanceof MysqlStatementError) || error.errno !== SSL_LIBRARY_ERROR) throw error;
      if (this.#refused?.revision !== this.#wanted.revision)
        log.warn({ error }, 'mysqld rejects its new certificates');
      this.#refused = { revision: this.#wanted.revision, cause: error.message };
      return false;
    }
    log.info({ certFile, required }, 'mysqld has reloaded its TLS settings');
    return true;
  }
}
