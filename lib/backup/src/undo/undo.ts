/** Reverts committed transactions on a primary, in one new transaction. See docs/design/adr/0110-an-undo-applies-inverse-row-events.md. */
import { formatTimeUs } from '@radondb/api';
import type { UndoOptions, UndoRequest, UndoResult, UndoTable } from '@radondb/api/agent-protocol';
import { parseGtidSet } from '@radondb/api/gtid';
import { isReservedSchema } from '@radondb/api/v1';
import type { ServerLogin } from '@radondb/mysql/client';
import { type Named, quoteName, textLiteral } from '@radondb/mysql/sql';
import { findDroppedCascade, followCascades, updatedColumns } from './cascades.ts';
import { Changes, countChanges, nameOf, type SpooledEvent } from './changes.ts';
import { Collector } from './collector.ts';
import { sampleDifferences } from './compare.ts';
import { positionOf } from './definition.ts';
import { UndoRefusal } from './errors.ts';
import { describeKey, type ForeignKey, readForeignKeys } from './foreign-keys.ts';
import { History, type HistoryPlace } from './history.ts';
import { PlannedReversal } from './planned-reversal.ts';
import { Portions } from './portions.ts';
import { Records, type SelectedTransaction } from './records.ts';
import { exactReversal, type Reversal } from './reversal.ts';
import { RowStore } from './row-store.ts';
import { RowTracker } from './row-tracker.ts';
import { bit } from './scope.ts';
import { type LoggedEvent, Selection } from './selection.ts';
import { type ApplierSession, FOR_COMPARING, FOR_WRITING, openApplier } from './session.ts';
import { createSideTables, saveConflicts } from './side-tables.ts';
import { Spool } from './spool.ts';
import { SIDES, type StagedTable, stage } from './staging.ts';

export interface UndoPlace extends HistoryPlace {
  /** An account that the fence and read_only apply to. */
  readonly login: ServerLogin;
  readonly temporaryFolder: string;
  /** Whether the volume can spare this many bytes. */
  readonly hasRoom: (bytes: number) => Promise<boolean>;
}

type Request = Omit<UndoRequest, 'id' | 'source'>;

/** For the working tables, InnoDB's undo log, the binlog cache, the binlog and the RowStore. */
const ROOM_FACTOR = { exact: 6, planned: 14 } as const;
const SAMPLES = 3;

/** One undo at a time can run on a server. The caller drops the working tables. @throws SqlError */
export async function undoTransactions(request: Request, place: UndoPlace): Promise<UndoResult> {
  const result = await attempt(request, place, false);
  if (result.tables.every((it) => it.conflicts === 0 || it.conflictColumns !== undefined))
    return result;
  // The plain inverse only sees that rows differ. The log shows why, and whether that matters.
  const tracked = await attempt(request, place, true);
  return tracked.outcome === 'refused' ? result : tracked;
}

async function attempt(request: Request, place: UndoPlace, tracks: boolean): Promise<UndoResult> {
  const { gtid, mode } = request;
  const { temporaryFolder: folder } = place;
  const selection = new Selection({ ...(gtid && { gtids: gtid }), ...request.selection });
  const options = { ...request.options, ...(selection.splitsRows && { merge: true }) };
  await using session = await openApplier(place.login, place.signal);
  const { sql } = session;
  const records = new Records(sql);
  const selectsUndone = mode === 'side-tables';
  const { single } = selection;
  const isResumed = single !== null && (await records.partsOf(single)).length > 0;
  const repeated = selectsUndone || isResumed ? null : await findEarlierUndo(records, single);
  if (repeated !== null) return repeated;
  const requireRoom = async (bytes: number, factor = 2): Promise<void> => {
    if (!(await place.hasRoom(factor * bytes)))
      throw new UndoRefusal(
        `the primary's volume cannot spare ${factor} times the size of its rows. Increase spec.storage.size`,
      );
  };
  await using events = await Spool.open<SpooledEvent>(folder, (bytes) =>
    requireRoom(bytes, ROOM_FACTOR[collector.isTracking ? 'planned' : 'exact']),
  );
  await using undecided = await Spool.open<LoggedEvent>(folder, requireRoom);
  await using gtids = await Spool.open<SelectedTransaction>(folder, requireRoom);
  using store = new RowStore(folder);
  const tracker = new RowTracker(store, options, selection.isNarrow);
  const changes = new Changes(events, Number(await sql.value('SELECT @@max_allowed_packet')));
  const portions = new Portions(records, tracker);
  const parts = { selection, records, changes, tracker, portions, gtids };
  const isTracking =
    mode !== 'side-tables' &&
    Boolean(tracks || isResumed || single === null || options.merge || options.skipConflicts);
  const collector: Collector = new Collector(
    { ...parts, sql, undecided, selectsUndone },
    isTracking,
  );
  const undo = new Undo({ ...parts, place, options, session, collector });
  try {
    await undo.read();
    if (mode !== 'side-tables') await undo.requireLoggedCascades();
    if (collector.selected === undefined && collector.undone.count > 0)
      return { ...undo.result('already-undone'), ...alreadyUndone(collector.undone) };
    undo.requireSelected(request.selection?.expected);
    await events.flush();
    await using loader = await openApplier(place.login, place.signal);
    const reversal = await undo.decode(loader);
    if (mode === 'side-tables') return await undo.copy();
    if (mode === 'apply') return await undo.apply(reversal);
    return await undo.check(reversal);
  } catch (error) {
    if (!(error instanceof UndoRefusal)) throw error;
    await sql.run('ROLLBACK');
    return await undo.refused(error);
  }
}

async function findEarlierUndo(records: Records, gtid: string | null): Promise<UndoResult | null> {
  if (gtid === null) return null;
  const time = await records.undoneAt(gtid);
  if (time === '') return null;
  const partly = Number(await records.isPartial(gtid));
  return { outcome: 'already-undone', tables: [], ...alreadyUndone({ time, partly }) };
}

/** With a cause, every release of the CLI exits with 1. */
function alreadyUndone({ time, partly }: { time: string; partly: number }): Partial<UndoResult> {
  const cause = 'an undo of 0.4.0 has skipped rows without recording them';
  return { time, ...(partly > 0 && { partlyUndone: partly, cause }) };
}

interface UndoParts {
  readonly place: UndoPlace;
  readonly options: UndoOptions;
  readonly session: ApplierSession;
  readonly selection: Selection;
  readonly records: Records;
  readonly changes: Changes;
  readonly tracker: RowTracker;
  readonly portions: Portions;
  readonly gtids: Spool<SelectedTransaction>;
  readonly collector: Collector;
}

const isOfUser = ({ schema }: Pick<Named, 'schema'>): boolean => !isReservedSchema(schema);

class Undo {
  readonly #parts: UndoParts;
  readonly #history: History;
  readonly #tables: readonly StagedTable[];
  readonly #reports = new Map<StagedTable, UndoTable>();
  #cascades: readonly ForeignKey[] = [];

  constructor(parts: UndoParts) {
    this.#parts = parts;
    this.#history = new History(parts.place, parts.selection.start, parts.collector.picker);
    this.#tables = parts.collector.tables;
  }

  async read(): Promise<void> {
    const { session, selection, collector } = this.#parts;
    await selection.resolve(session.sql);
    await this.#history.read(async () =>
      parseGtidSet(await session.sql.value('SELECT @@GLOBAL.gtid_purged')),
    );
    collector.isClosed = true;
    collector.requireNoProblem();
    await this.#followCascades();
  }

  requireSelected(expected: number | undefined): void {
    const { collector, options } = this.#parts;
    const count = collector.selected?.count;
    if (count === undefined) throw new UndoRefusal('no transaction that changed rows matches it');
    if (this.#tables.every((it) => countChanges(it) === 0))
      throw new UndoRefusal('it changed no rows');
    if (count !== (expected ?? count))
      throw new UndoRefusal(
        `it now has ${count} transactions, and the confirmed plan had ${expected}`,
        'refused',
        {},
      );
    const named = options.autoColumns ?? [];
    const known = named.filter((name) => this.#tables.some((it) => positionOf(it, name) >= 0));
    const unknown = named.find((it) => !known.includes(it));
    // The column can belong to a table that an earlier undo has finished.
    if (unknown !== undefined && collector.undone.count + collector.resumed === 0)
      throw new UndoRefusal(`none of its tables has the column ${quoteName(unknown)}`, 'refused', {
        options: { autoColumns: known },
      });
  }

  async requireLoggedCascades(): Promise<void> {
    const { session, collector, options } = this.#parts;
    if (options.ignoreCascades) return;
    const [key] = this.#cascades;
    const [hidden] = collector.cascades.values();
    let cause = await findDroppedCascade(session.sql, this.#tables, collector.ddl);
    if (hidden)
      cause = `the transaction ${hidden.gtid} changed ${nameOf(hidden.from)}, which cascades to ${nameOf(hidden.to)}, and the server has not logged the rows that the cascade changed`;
    if (key)
      cause = `${describeKey(key)} cascades, and the server has not logged the rows that the cascade changed`;
    const retry = collector.selected && { options: { ignoreCascades: true } };
    if (cause !== null) throw new UndoRefusal(cause, 'refused', retry);
  }

  async decode(loader: ApplierSession): Promise<Reversal> {
    const { place, session, changes } = this.#parts;
    const loads = SIDES.map(async (side) => {
      await using own = await openApplier(place.login, place.signal);
      await stage(own, changes, this.#tables, side, place.report);
    });
    await Promise.allSettled(loads);
    await Promise.all(loads);
    const reversal = await this.#prepareReversal(loader);
    for (const table of this.#tables.filter((it) => countChanges(it) > 0)) {
      const { schema, name, counts } = table;
      const samples = await sampleDifferences(session.sql, table, SIDES, SAMPLES);
      this.#reports.set(table, {
        schema,
        name,
        ...counts,
        updatedColumns: updatedColumns(table),
        samples,
        conflicts: 0,
        conflictSamples: [],
      });
    }
    return reversal;
  }

  async copy(): Promise<UndoResult> {
    const { place, session } = this.#parts;
    await this.#catchUp();
    place.report('Creating the side tables');
    const objects = await createSideTables(
      session.sql,
      [...this.#reports.keys()].filter(isOfUser),
      this.#number,
    );
    return { ...this.result('copied'), objects };
  }

  async check(reversal: Reversal): Promise<UndoResult> {
    await reversal.check(await readForeignKeys(this.#parts.session.sql, this.#tables));
    return await this.#withEffects(reversal, 'possible');
  }

  async apply(reversal: Reversal): Promise<UndoResult> {
    const { place, session, records, gtids, selection, options, portions } = this.#parts;
    const { sql } = session;
    await records.createTables(selection.isNarrow || options.skipConflicts === true);
    await sql.run(`SET ${FOR_WRITING}`);
    await sql.run('BEGIN');
    await records.add(gtids);
    await sql.run(`SET ${FOR_COMPARING}`);
    // From here on, metadata locks keep DDL away from the tables.
    for (const table of this.#tables)
      await sql.rows(`SELECT 1 FROM ${nameOf(table)} LIMIT 0 FOR UPDATE`);
    await this.#catchUp();
    await this.requireLoggedCascades();
    await reversal.apply(await readForeignKeys(sql, this.#tables));
    const objects = await this.#saveSkipped();
    await records.markPartial(gtids, selection.scope, portions.skippedRows(this.#tables));
    place.report('Committing the transaction');
    await sql.run('COMMIT');
    return { ...(await this.#withEffects(reversal, 'undone')), ...(objects && { objects }) };
  }

  async refused({ outcome, message, retry }: UndoRefusal): Promise<UndoResult> {
    const { tables, named } = this.#parts.changes;
    await this.#followCascades();
    const result = this.result(outcome);
    const objects = distinct(
      [...tables, ...named, ...(result.cascadedTo ?? [])]
        .filter(isOfUser)
        .map(({ schema, name }) => ({ schema, ...(name && { name }) })),
    );
    return { ...result, cause: message, objects, ...(retry && { retry }) };
  }

  result(outcome: UndoResult['outcome']): UndoResult {
    const { selected, undone, ddl, cascades, earliest, resumed, leftOut } = this.#parts.collector;
    const cascadedTo = distinct([
      ...this.#cascades.map(({ child }) => ddl.formerName(child)),
      ...[...cascades.values()].map(({ to }) => to),
    ]);
    return {
      outcome,
      ...(selected && {
        time: formatTimeUs(selected.first.commitUs),
        transactions: {
          count: selected.count,
          first: String(selected.first.gtid),
          last: String(selected.last.gtid),
          lastTime: formatTimeUs(selected.last.commitUs),
        },
      }),
      ...(undone.count > 0 && { alreadyUndone: undone.count }),
      ...(undone.partly > 0 && { partlyUndone: undone.partly }),
      ...(resumed > 0 && { resumed }),
      ...(leftOut.size > 0 && { leftOut: [...leftOut.values()] }),
      ...(earliest && earliest !== String(selected?.first.gtid) && { restoreBefore: earliest }),
      tables: [...this.#reports.values()].filter(isOfUser),
      ...(cascadedTo.length > 0 && { cascadedTo }),
    };
  }

  async #withEffects(reversal: Reversal, outcome: UndoResult['outcome']): Promise<UndoResult> {
    for (const [table, report] of this.#reports) {
      const { deliberate } = this.#parts.tracker.rulesOf(table);
      const columns = table.columns
        .filter(
          (it, at) =>
            table.updatedColumns.has(at) && !it.isAutomatic && (deliberate & bit(at)) !== 0n,
        )
        .map(({ name }) => name);
      report.effects = { ...(await reversal.effectsOn(table)), columns };
    }
    return { ...this.result(outcome), ...(reversal.remedy && { retry: reversal.remedy }) };
  }

  /** That of the first GTID, for the names of side tables. */
  get #number(): string {
    return String(this.#parts.collector.selected?.first.gtid).replace(/.*:/, '');
  }

  async #prepareReversal(loader: ApplierSession): Promise<Reversal> {
    const { place, session, changes, collector, tracker, options, selection } = this.#parts;
    const parts = {
      session,
      loader,
      changes,
      tables: this.#tables,
      reports: this.#reports,
      report: place.report,
    };
    if (!collector.isTracking) return exactReversal(parts);
    const reversal = new PlannedReversal({
      ...parts,
      tracker,
      options,
      wanted: selection.wanted,
      catchUp: () => this.#catchUp(),
      untilVisible: async () => {
        await session.sql.run(
          `DO WAIT_FOR_EXECUTED_GTID_SET(${textLiteral(String(this.#history.known))}, 30)`,
        );
      },
    });
    await reversal.prepare();
    return reversal;
  }

  /** Before the commit, so that no row is skipped without being saved. DDL needs a session of its own. */
  async #saveSkipped(): Promise<Named[] | undefined> {
    const { login, signal, report } = this.#parts.place;
    const tables = this.#tables.filter((it) => this.#reports.get(it)?.conflicts && isOfUser(it));
    if (tables.length === 0) return undefined;
    report('Saving the skipped rows');
    await using session = await openApplier(login, signal);
    return await saveConflicts(session.sql, tables, this.#number);
  }

  async #followCascades(): Promise<void> {
    const { session, collector } = this.#parts;
    this.#cascades = await followCascades(session.sql, collector.changedTables, collector.ddl);
  }

  async #catchUp(): Promise<void> {
    await this.#history.catchUp();
    this.#parts.collector.requireNoProblem();
  }
}

function distinct<Value>(values: readonly Value[]): Value[] {
  return [...new Map(values.map((it) => [JSON.stringify(it), it])).values()];
}
