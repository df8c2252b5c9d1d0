/** After the cutover, the primary watches the source for as long as the spec names it. */
import { type GtidSet, isEmptyGtids, parseGtidSet } from '@radondb/api';
import { type ServerLogin, SqlError } from '@radondb/mysql/client';
import { messageOf } from '@radondb/runtime';
import { servingEpoch } from '../../ha/member/roles.ts';
import { addressOf } from './source/channel.ts';
import { findingOfUse } from './source/problems.ts';
import { SourceBinlog } from './source/source-binlog.ts';
import { readerOf, type SourceReader } from './source/source-reader.ts';
import { SourceWrites } from './source/source-writes.ts';
import type { MigrationContext } from './state.ts';

const ER_SERVER_SHUTDOWN = 1053;
const ER_SERVER_OFFLINE_MODE = 3032;

/** The source is down, in offline_mode or not in DNS. After other errors it may still be in use. */
function isRetired(error: unknown): boolean {
  const reasons = ['ECONNREFUSED', 'ENOTFOUND', ER_SERVER_SHUTDOWN, ER_SERVER_OFFLINE_MODE];
  return error instanceof SqlError && reasons.some((it) => it === error.reason);
}

export class SourceWatch {
  readonly #context: MigrationContext;
  readonly #writes = new SourceWrites();
  #reader: SourceReader | null = null;

  constructor(context: MigrationContext) {
    this.#context = context;
  }

  async check(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { migration } = context;
    const { migrated } = context.cluster.state;
    if (migrated === undefined) return;
    // The password is not kept longer than it is needed.
    if (migration.settings?.watch !== true) migration.configure(null);
    if (migration.settings === null || servingEpoch(context) === null) return this.stop();
    const { source } = migration.settings;
    const address = addressOf(source);
    const state: { isWritable?: boolean } = {};
    try {
      await this.#read(source, { migrated: parseGtidSet(migrated.gtids), state }, signal);
      context.findings.clear('SourceWatched');
    } catch (error) {
      const message = `Cannot watch the source of the migration at ${address}: ${messageOf(error)}. Correct that, or remove spec.bootstrap and spec.migration if the source is retired.`;
      if (isRetired(error)) context.findings.clear('SourceWatched');
      else
        context.findings.report({
          type: 'SourceWatched',
          status: 'False',
          reason: 'SourceUnreadable',
          message,
        });
    }
    const { found } = this.#writes;
    migration.recordSource({ ...state, isWritten: !isEmptyGtids(found) });
    const finding = findingOfUse(address, state.isWritable === true, found);
    if (finding === null) context.findings.clear('SourceInUse');
    else context.findings.report(finding);
  }

  stop(): void {
    this.#reader?.close();
    this.#reader = null;
    this.#context.migration.recordSource(null);
    this.#context.findings.clear('SourceInUse');
    this.#context.findings.clear('SourceWatched');
  }

  /** `state` is set even if the binlog cannot be read. */
  async #read(
    login: ServerLogin,
    { migrated, state }: { readonly migrated: GtidSet; readonly state: { isWritable?: boolean } },
    signal: AbortSignal,
  ): Promise<void> {
    this.#reader = readerOf(login, this.#reader);
    const source = await this.#reader.facts(signal);
    const { executed, serverUuid: uuid } = await this.#context.server.sql.content();
    // The source's name has been pointed at this cluster.
    if (source.uuid === uuid) return;
    state.isWritable = !source.readOnly;
    const binlog = new SourceBinlog(this.#reader, signal);
    await this.#writes.look(source, { migrated, executed, uuid }, binlog);
  }
}
