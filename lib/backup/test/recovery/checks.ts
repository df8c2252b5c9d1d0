/** What must hold in every life. README.md lists the rules. */
import assert from 'node:assert/strict';
import type { RestorePoint } from '@radondb/api';
import { backupFolder } from '@radondb/api/backup';
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';
import { TimelineReader } from '../../src/archiver/timeline-reader.ts';
import { listBackups } from '../../src/backups/catalog.ts';
import { chooseBase, planReplay } from '../../src/job/prove-plan.ts';
import { describeTimelines } from '../../src/restore/describe.ts';
import { RestoreError } from '../../src/restore/errors.ts';
import type { RestorePlan } from '../../src/restore/plan.ts';
import { select } from '../../src/restore/relay-file.ts';
import { readPlan } from '../../src/restore/source.ts';
import type { ModelStore } from './store.ts';
import { MINUTE_MS, type Transaction, type Window, type World } from './world.ts';

/** A restore in place has `upToTimeline`, and a manifest often has neither. */
type Choice = { readonly timeline?: string; readonly upToTimeline?: string };

const iso = (ms: number): string => new Date(ms).toISOString();
const describe = ({ fromMs, toMs }: Window): string => `${iso(fromMs)} to ${iso(toMs)}`;

/** R1. It reads only what the store has. @returns the resulting state */
function replay(
  { transactions }: World,
  store: ModelStore,
  { backup, spans, point }: Pick<RestorePlan, 'backup' | 'spans' | 'point'>,
): Transaction {
  const read = (key: string): Transaction[] => {
    const body = String(store.objects.get(key)?.content).split('\n').at(-1);
    if (!body.endsWith(']')) assert.fail(`R1: the plan needs ${key}, which is missing or damaged`);
    return JSON.parse(body).map((id: number) => transactions[id]);
  };
  let [state] = read(backupFolder(backup.timeline, backup.id) + backup.data.file);
  for (const span of spans) {
    for (const { key } of span.segments) {
      const wanted = read(key).filter(
        (it) => !span.isInherited || containsGtids(span.gtids, it.own),
      );
      const { taken, reachesPoint } = select(wanted, state.executed, point);
      for (const it of taken) {
        if (it.previous !== state)
          assert.fail(`R1: transaction ${it.id} never followed state ${state.id}`);
        state = it;
      }
      if (reachesPoint) return state;
    }
  }
  return state;
}

export async function restore(
  world: World,
  store: ModelStore,
  choice: Choice,
  point: RestorePoint,
): Promise<{ state?: Transaction; plan?: RestorePlan; refusal?: RestoreError }> {
  const { namespace, name } = world.timeline;
  try {
    const plan = await readPlan(store, { namespace, name, ...choice }, point);
    world.checkedPoints += 1;
    return { state: replay(world, store, plan), plan };
  } catch (error) {
    if (!(error instanceof RestoreError)) throw error;
    // A wrong clock can make two clusters seem to overlap. The user then names one, as advised.
    if (
      error.code === 'TimelineAmbiguous' &&
      world.skewed.size > 0 &&
      Object.keys(choice).length === 0
    )
      return await restore(world, store, { timeline: world.timeline.clusterId }, point);
    return { refusal: error };
  }
}

/** R2, at both ends of the window and around one commit. */
export async function checkWindow(
  world: World,
  store: ModelStore,
  choice: Choice,
  window: Window,
): Promise<void> {
  const [clusterId = world.timeline.clusterId] = Object.values(choice);
  const history = world.histories.get(clusterId);
  const { fromMs, toMs } = window;
  const inner = history.map((it) => it.commitUs / 1_000).filter((ms) => ms > fromMs && ms < toMs);
  const sample = inner.length === 0 ? [] : [world.random.pick(inner) - world.random.below(2)];
  // Only the primary knows which history is the cluster's.
  const isAmbiguous = 'timeline' in choice && world.rolledBack.has(clusterId);
  if (!isAmbiguous && !world.skewed.has('primary'))
    await checkGtid(
      world,
      store,
      choice,
      history.filter((it) => inner.includes(it.trueMs)),
    );
  for (const atMs of new Set([fromMs, ...sample, toMs])) {
    const unixUs = atMs * 1_000;
    const { state, plan, refusal } = await restore(world, store, choice, { kind: 'time', unixUs });
    const fail = (what: string): never =>
      assert.fail(
        `R2: ${what}, at ${iso(atMs)} of ${describe(window)} in store ${store.description} with ${JSON.stringify(choice)}`,
      );
    if (isAmbiguous && refusal?.code === 'HistoryForked') continue;
    if (refusal !== undefined) fail(`${refusal.code}: ${refusal.message}`);
    if (isAmbiguous || (world.skewed.has('primary') && history.includes(state))) continue;
    const expected = history.findLast(({ commitUs }) => commitUs <= unixUs);
    if (state !== expected)
      fail(
        `got state ${state.id} instead of ${expected?.id} from ${plan.backup.id} for ${plan.timeline} ${plan.warnings.join(' ')}`,
      );
  }
}

async function checkGtid(
  world: World,
  store: ModelStore,
  choice: Choice,
  among: readonly Transaction[],
): Promise<void> {
  if (among.length === 0 || world.random.chance(0.5)) return;
  const [target, kind] = [world.random.pick(among), world.random.pick(['before', 'after'])];
  const { state, refusal } = await restore(world, store, choice, { kind, gtid: target.own });
  if (state !== (kind === 'after' ? target : target.previous))
    assert.fail(
      `R2: got ${state?.id ?? refusal} for ${kind} ${target.id} in store ${store.description} with ${JSON.stringify(choice)}`,
    );
}

/** The primary looks at its parent timeline every ten minutes. */
export async function currentWindows(world: World): Promise<readonly Window[]> {
  world.nowMs += 11 * MINUTE_MS;
  await world.survey();
  return world.store.isDown ? [] : world.primary.windows;
}

export async function checkStatus(world: World): Promise<void> {
  const [windows, choice] = [
    await currentWindows(world),
    world.random.pick([{}, { upToTimeline: world.timeline.clusterId }]),
  ];
  for (const window of windows) await checkWindow(world, world.store, choice, window);
  if (!windows.some(({ toMs }) => toMs === world.timeOf('primary'))) return;
  const { state, refusal } = await restore(world, world.store, choice, { kind: 'archive-end' });
  if (state !== world.history.at(-1))
    assert.fail(
      `R2: the end of the archive is ${state?.id ?? refusal} instead of the current state, with ${JSON.stringify(choice)}`,
    );
}

/** What `backup list --store` shows, including ended timelines. */
export async function checkListing(world: World, store: ModelStore): Promise<void> {
  for (const { timeline, recoverable } of await describeTimelines(store, world.timeline))
    for (const { from, to } of recoverable)
      await checkWindow(
        world,
        store,
        { timeline },
        { fromMs: Date.parse(from), toMs: Date.parse(to) },
      );
}

/** R3. */
export function checkKept(
  before: readonly Window[],
  after: readonly Window[],
  sinceMs: number,
): void {
  for (const { fromMs, toMs } of before.filter((it) => it.toMs >= sinceMs)) {
    const promised = { fromMs: Math.max(fromMs, sinceMs), toMs };
    if (!after.some((it) => it.fromMs <= promised.fromMs && it.toMs >= toMs))
      assert.fail(
        `R3: retention has left [${after.map(describe).join()}] of ${describe(promised)}`,
      );
  }
}

/** R3: whatever has become of the first store, the second keeps its own window. */
export async function checkCopy(world: World): Promise<void> {
  if (world.copied === undefined || world.second.isDown) return;
  const { timeline, window } = world.copied;
  const fromMs = Math.max(window.fromMs, world.nowMs - world.copyWindowMs + MINUTE_MS);
  // Only the newest marker is kept, so a later gap takes the idle time before it out of the window.
  const last = world.histories.get(timeline).findLast((it) => it.commitUs <= window.toMs * 1_000);
  const toMs = (last?.commitUs ?? 0) / 1_000;
  if (fromMs <= toMs) await checkWindow(world, world.second, { timeline }, { fromMs, toMs });
}

/** R4. */
export async function checkCopyIsCurrent(world: World): Promise<void> {
  const { clusterId: timeline } = world.timeline;
  const endOf = (store: ModelStore) => restore(world, store, { timeline }, { kind: 'archive-end' });
  const [first, second] = [await endOf(world.store), await endOf(world.second)];
  if (first.state === undefined || world.rolledBack.has(timeline)) return;
  if (second.state === undefined || second.state.id < first.state.id)
    assert.fail(
      `R4: the copy has ${second.state?.id ?? second.refusal} instead of state ${first.state.id}`,
    );
}

/** R5. */
export async function checkProof(world: World): Promise<void> {
  const { store, timeline } = world;
  const catalog = await listBackups(store, timeline);
  const target = catalog.backups.at(-1)?.manifest;
  const backup = target && chooseBase(catalog, target);
  if (backup === undefined || 'outcome' in backup) return;
  const content = await new TimelineReader(store).within(timeline, {
    after: parseGtidSet(backup.gtids),
  });
  const { spans } = planReplay(content, backup, target);
  if (spans === undefined) return;
  const { executed } = replay(world, store, { backup, spans, point: { kind: 'archive-end' } });
  assert.equal(String(executed), target.gtids, 'R5: a proof does not end at its backup');
}
