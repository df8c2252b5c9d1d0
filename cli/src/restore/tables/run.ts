/** `restore --table` and `--database`: restores a scratch cluster, copies from it, and deletes it. */
import {
  describeRestoreTo,
  type Login,
  localName,
  type MysqlCluster,
  targetOrDefault,
} from '@radondb/api';
import { SCRATCH_LABEL } from '@radondb/api/v1';
import { isForbidden, type KubeObject, unless } from '@radondb/kube';
import { MYSQL_CLUSTERS, SERVICES } from '@radondb/kube/resources';
import type { ByteConnection } from '@radondb/mysql/client';
import { limitGarbage, printable, quoteName } from '@radondb/mysql/sql';
import { anySignal, messageOf } from '@radondb/runtime';
import type { Wanted } from '@radondb/transfer/names';
import type { Scope } from '@radondb/transfer/session';
import { openFullView, READING, WRITING } from '@radondb/transfer/session';
import {
  describeChildren,
  describeKept,
  describeReplacements,
  inLowerCase,
  readCatalog,
  readForeignKeys,
  readTriggers,
  removeStaging,
  requireFree,
  requireRoom,
  requireWritable,
  resetSession,
  type TableSizes,
  Transfer,
  takeTurn,
  textOf,
  watchSpace,
  withDefiners,
} from '@radondb/transfer/tables';
import { confirm } from '../../confirm.ts';
import type { Context } from '../../context.ts';
import { EXIT, ExitError, NotDoneError } from '../../exit-codes.ts';
import { getIfExists } from '../../kube/agent.ts';
import { asCluster, getCluster } from '../../kube/clusters.ts';
import type { KubeOptions } from '../../kube/kube-options.ts';
import { listAll } from '../../kube/list-all.ts';
import { connectToPrimary } from '../../transfer/connection.ts';
import { withProgress } from '../../transfer/progress.ts';
import { onStopSignals } from '../../up/stop-signals.ts';
import { withEndpoint } from '../../with-endpoint.ts';
import { describeCopy, describePlan } from '../describe.ts';
import type { Call } from '../follow.ts';
import { createCluster, planCopy, untilRestored } from '../into.ts';
import type { RestoreOptions } from '../run.ts';
import { findSource, planIfReachable, planOf } from '../source.ts';
import { definerOpener } from './definers.ts';
import { isolate } from './isolation.ts';
import {
  connectToScratch,
  deleteScratch,
  isReusable,
  removeLeftover,
  scratchName,
  scratchSpec,
} from './scratch.ts';

type Work = (session: ByteConnection, login: Login, isInternal: boolean) => Promise<void>;
type Options = RestoreOptions &
  KubeOptions & { readonly wanted: Wanted; readonly dropReplaced?: boolean };

export async function restoreTables(
  context: Context,
  call: Call,
  name: string,
  options: Omit<Options, 'wanted'> & { readonly wanted: readonly Wanted[] },
): Promise<void> {
  limitGarbage(!call.access.isBox);
  const stop = new AbortController();
  const planned: PlannedRestore[] = [];
  for (const wanted of options.wanted) {
    const run = new TableRestore(context, call, name, { ...options, wanted }, stop.signal);
    planned.push({ run, spec: await run.plan(), isLast: wanted === options.wanted.at(-1) });
  }
  if (options.dryRun === true) return;
  for (const { run } of planned) await run.confirmOverwrite();
  let ownUid: string | undefined;
  for (const it of planned) {
    await restoreDatabase(call, it, stop, ownUid);
    ownUid = it.run.scratchUid;
  }
}

/** The tables of one database. Those of the next use the same scratch cluster. */
interface PlannedRestore {
  readonly run: TableRestore;
  readonly spec: ReturnType<typeof scratchSpec>;
  readonly isLast: boolean;
}

async function restoreDatabase(
  { terminal }: Call,
  { run, spec, isLast }: PlannedRestore,
  stop: AbortController,
  ownUid: string | undefined,
): Promise<void> {
  let keepsScratch = false;
  const restoreSignals = onStopSignals(
    () => {
      terminal.err('\nStopping and cleaning up. Press Ctrl-C again to exit at once.\n');
      stop.abort();
    },
    () => process.exit(EXIT.interrupted),
  );
  try {
    await run.restoreScratch(spec, ownUid);
    await run.transfer();
    keepsScratch = !isLast && !stop.signal.aborted;
  } catch (error) {
    terminal.err(`${run.describeDamage()}\n`);
    throw stop.signal.aborted ? new ExitError(EXIT.interrupted) : error;
  } finally {
    await run.cleanUp(keepsScratch);
    restoreSignals();
  }
  run.printResult();
}

export class TableRestore {
  readonly #context: Context;
  readonly #call: Call;
  readonly #name: string;
  readonly #options: Options;
  readonly #signal: AbortSignal;
  readonly #warned = new Set<string>();
  #wanted: Wanted;
  #point = '';
  #timeline: string | undefined;
  /** How to use the scratch cluster again. Null while it has no data, and once it has done its job. */
  #retry: string | null = null;
  #scratch: KubeObject | null = null;
  #transfer: Transfer | null = null;

  constructor(context: Context, call: Call, name: string, options: Options, signal: AbortSignal) {
    this.#context = context;
    this.#call = call;
    this.#name = name;
    this.#options = options;
    this.#signal = signal;
    this.#wanted = options.wanted;
  }

  get scratchUid(): string | undefined {
    return this.#scratch?.metadata.uid;
  }

  /** Refuses what it can without changing anything, and resolves to the scratch cluster's spec. */
  async plan(): Promise<ReturnType<typeof scratchSpec>> {
    const { access, terminal } = this.#call;
    const { dryRun = false, ignoreConflicts } = this.#options;
    const cluster = await this.#writableCluster();
    const warnings: string[] = [];
    await this.#connected(this.#name, async (live, login) => {
      await resetSession(live);
      const foldsCase = (await live.value('SELECT @@lower_case_table_names')) !== '0';
      if (foldsCase) this.#wanted = inLowerCase(this.#wanted);
      const { toSchema, toTable, tables } = this.#wanted;
      requireFree(this.#wanted, await readCatalog(live));
      await requireWritable(live, toSchema);
      const triggers = await readTriggers(live, toSchema, toTable === null ? tables : [toTable]);
      await withDefiners(live, definerOpener(access, this.#name, login), triggers, async () => {});
      warnings.push(...describeChildren(this.#wanted, await readForeignKeys(live)));
    });
    const source = await findSource(access, this.#name, this.#options);
    const to = targetOrDefault(source.from, this.#options.to);
    this.#point = describeRestoreTo(to);
    if (to.end === 'archive' && this.#options.to.end === undefined)
      warnings.push(
        'No restore point is given, so the whole archive is replayed, including any statement that damaged the data. Pass --before-gtid or --to-time to stop earlier, or --to-end if this is intended.',
      );
    const name = scratchName(this.#name);
    const plan = await (dryRun ? planOf : planIfReachable)(source, to, name);
    this.#timeline = plan?.timeline ?? this.#options.timeline ?? cluster.status?.clusterId;
    const restore = { from: source.from, to, ...(ignoreConflicts && { ignoreConflicts }) };
    const copy = await planCopy(source, plan, { name, replicas: 1, restore, hasBackups: false });
    const lines = [...(plan === null ? [] : describePlan(plan, to)), ...describeCopy(name, copy)];
    terminal[dryRun ? 'out' : 'err'](`${lines.join('\n')}\n`);
    const services = await listAll(access, SERVICES, { namespace: access.namespace }).catch(
      unless(isForbidden),
    );
    const scratch = isolate(scratchSpec(copy.spec), cluster, name, services ?? undefined);
    for (const warning of [...scratch.warnings, ...warnings]) this.#warn(warning);
    return scratch.spec;
  }

  async confirmOverwrite(): Promise<void> {
    const { overwrite, toSchema, toTable, tables } = this.#wanted;
    if (!overwrite) return;
    const names = tables?.map((it) => quoteName(toSchema, toTable ?? it)).join(', ');
    const fate = this.#options.dropReplaced
      ? 'are lost'
      : 'remain only in the replaced tables, which are kept';
    await this.#confirm(
      `Take ${names ?? `the database ${quoteName(toSchema)}`} back to ${this.#point}? Later writes ${fate}.`,
    );
  }

  async restoreScratch(spec: ReturnType<typeof scratchSpec>, ownUid?: string): Promise<void> {
    const { access, terminal } = this.#call;
    const name = scratchName(this.#name);
    const stoppable = { ...access, call: { ...access.call, signal: this.#signal } };
    await this.#inTurn(async (live) => {
      const found = await getIfExists(access, MYSQL_CLUSTERS, name);
      const isKept =
        found?.metadata.labels?.[SCRATCH_LABEL] === this.#name &&
        isReusable(asCluster(found), spec, this.#timeline, ownUid);
      const tidy = async (): Promise<boolean> => {
        await this.#removeStaging(live);
        return !isKept && (await removeLeftover(stoppable, this.#name));
      };
      if (await withProgress(terminal, () => 'Cleaning up after an earlier restore', tidy))
        terminal.err(`Deleted the scratch cluster ${name} that an earlier restore had left.\n`);
      const origin = ownUid === undefined ? 'an earlier attempt' : 'the previous database';
      if (isKept) terminal.err(`Using the scratch cluster ${name} of ${origin}.\n`);
      const labels = { [SCRATCH_LABEL]: this.#name };
      this.#scratch = isKept ? found : await createCluster(access, { name, labels }, spec);
      const call = { ...this.#call, access: stoppable, afterTimeout: 'Pass a longer --timeout' };
      const advice = 'The scratch cluster could not be restored';
      const { restored } = await untilRestored(call, name, advice);
      terminal.err(`${name}: Restored up to ${restored?.time}.\n`);
      for (const warning of restored?.warnings ?? []) this.#warn(warning);
      const isMoving = spec.bootstrap?.restore?.to?.end === 'archive';
      this.#retry = isMoving ? `with --to-time ${restored?.time}` : 'to the same point';
    });
  }

  /** In a new session, because the primary may have changed during a restore of several hours. */
  async transfer(): Promise<void> {
    const { access, terminal } = this.#call;
    const cluster = await this.#writableCluster();
    using space = watchSpace(cluster, () => getCluster(access, this.#name));
    const options = {
      wanted: this.#wanted,
      signal: anySignal(this.#signal, space.signal),
      dropsReplaced: this.#options.dropReplaced === true,
      hasConsumers: cluster.spec.binlog?.endpoint === true,
      // A local volume is a folder, whatever size its claim has.
      requireRoom: (sizes: TableSizes) => (access.isBox ? undefined : requireRoom(cluster, sizes)),
    };
    await this.#inTurn(async (live, login, isRestricted) => {
      const openDefiner = definerOpener(access, this.#name, login);
      const { metadata } = await getCluster(access, scratchName(this.#name));
      if (metadata.uid !== this.#scratch?.metadata.uid) {
        this.#retry = null;
        throw new NotDoneError('Another restore of tables has replaced the scratch cluster');
      }
      await this.#connected(metadata.name, async (scratch, scratchLogin) => {
        await resetSession(scratch);
        const changes = await describeReplacements(
          scratch,
          live,
          this.#wanted,
          options.dropsReplaced,
        );
        for (const change of changes) this.#warn(change);
        if (changes.length > 0) await this.#confirm('Replace the tables anyway?');
        const open = {
          scratch: () => connectToPrimary(scratchLogin),
          live: () => connectToPrimary(login),
        };
        const transfer = new Transfer(scratch, live, {
          ...options,
          open,
          openDefiner,
          isRestricted,
        });
        this.#transfer = transfer;
        await withProgress(
          terminal,
          () => transfer.progress(),
          () => transfer.run(),
        ).catch((error: unknown) => {
          space.signal.throwIfAborted();
          throw error;
        });
        if (transfer.failures.length === 0) this.#retry = null;
      });
    });
  }

  /** Never throws: the result of the restore matters more, and the next run cleans up too. */
  async cleanUp(keepsScratch: boolean): Promise<void> {
    const { access, terminal } = this.#call;
    const name = scratchName(this.#name);
    const deletion = `kubectl delete myc ${name}${access.kubectlPlace}`;
    if (this.#transfer !== null)
      await this.#inTurn((live) => this.#removeStaging(live)).catch((error: unknown) =>
        this.#warn(
          `Cannot remove the temporary tables: ${messageOf(error)}. The next restore of a table removes them.`,
        ),
      );
    if (this.#retry !== null && !this.#signal.aborted)
      terminal.err(
        `The scratch cluster ${name} is kept, and another restore ${this.#retry} uses it. To delete it, run: ${deletion}\n`,
      );
    else if (this.#scratch !== null && !keepsScratch)
      await deleteScratch(access, this.#scratch).catch((error: unknown) =>
        this.#warn(`Cannot delete the scratch cluster: ${messageOf(error)}. Run: ${deletion}`),
      );
  }

  describeDamage(): string {
    if (this.#transfer?.hasChanged !== true)
      return `No table of ${this.#name} was changed in the database ${printable(quoteName(this.#wanted.toSchema))}.`;
    return [
      `The restore stopped while it changed ${this.#name}. Each table is either as it was or fully restored, but triggers and other objects may be missing. Run the command again with --overwrite.`,
      ...describeKept(this.#transfer.kept).map(printable),
      ...this.#transfer.atRisk.map((it) =>
        printable(`If this later trigger is missing, create it yourself: ${textOf(it)}`),
      ),
    ].join('\n');
  }

  /** @throws NotDoneError if some objects are missing */
  printResult(): void {
    if (this.#transfer === null) return;
    const { report, warnings, failures, replaced, kept } = this.#transfer;
    for (const warning of warnings) this.#warn(warning);
    const { toSchema, toTable } = this.#wanted;
    const lines = [
      `${this.#name}: Restored ${report.loaded()}, as of ${this.#point}.`,
      'The rows and definitions of the tables were compared with the scratch cluster, and match.',
      ...(toTable === null ? [] : [`The table is ${quoteName(toSchema, toTable)}.`]),
      ...(replaced.length > 0
        ? [`Replaced: ${replaced.map((it) => quoteName(it)).join(', ')}`]
        : []),
      ...describeKept(kept),
    ];
    this.#call.terminal.out(`${lines.map(printable).join('\n')}\n`);
    if (failures.length > 0) throw new NotDoneError(failures.map(printable).join('\n'));
  }

  async #writableCluster(): Promise<MysqlCluster> {
    const cluster = await getCluster(this.#call.access, this.#name);
    if (cluster.spec.readOnly !== true) return cluster;
    throw new NotDoneError(
      `${this.#name} has spec.readOnly, which also stops a restore of tables. Set it to false, or restore into another cluster with --into`,
    );
  }

  async #confirm(question: string): Promise<void> {
    if (this.#options.yes !== true) await confirm(printable(question));
  }

  async #removeStaging(live: ByteConnection): Promise<void> {
    for (const line of describeKept(await removeStaging(live)))
      this.#call.terminal.err(`${printable(line)}\n`);
  }

  #warn(text: string): void {
    if (this.#warned.has(text)) return;
    this.#warned.add(text);
    const { terminal } = this.#call;
    terminal.err(`${terminal.paint('yellow', 'warning:')} ${printable(text)}\n`);
  }

  async #inTurn(work: Work): Promise<void> {
    await this.#connected(this.#name, async (live, ...rest) => {
      await takeTurn(live);
      await work(live, ...rest);
    });
  }

  /** A table in any schema can have a foreign key to one that is replaced. */
  #scopes(isLive: boolean): Scope[] {
    const { schema, tables, toSchema, overwrite } = this.#wanted;
    if (isLive) return [overwrite ? [] : [toSchema]];
    return tables?.map((it) => [schema, it]) ?? [[schema]];
  }

  async #connected(cluster: string, work: Work) {
    const { isBox, namespace } = this.#call.access;
    const name = isBox ? localName({ namespace, name: cluster }) : cluster;
    const connected = async (login: Login): Promise<void> => {
      const isLive = cluster === this.#name;
      const { session, isInternal } = await openFullView({
        openApplication: () =>
          isLive ? connectToPrimary(login) : connectToScratch(login, this.#signal),
        openInternal: definerOpener(this.#call.access, cluster, login),
        privileges: isLive ? WRITING : READING,
        scopes: async () => this.#scopes(isLive),
      });
      try {
        await work(session, login, isInternal);
      } finally {
        await session.end();
      }
    };
    await withEndpoint(this.#context, this.#options, { name, endpoint: 'primary' }, connected);
  }
}
