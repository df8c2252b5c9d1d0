/** The events of a cluster's life, in a seeded order. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { nextIncarnation } from '@radondb/api';
import { backupFolder, timelineFolder } from '@radondb/api/backup';
import { markDamaged } from '../../src/archiver/catalog.ts';
import { listBackups } from '../../src/backups/catalog.ts';
import { asJson, markFailed } from '../../src/backups/marks.ts';
import { writeRecord } from '../../src/backups/records.ts';
import { backupTime } from '../../src/job/clocks.ts';
import type { Job } from '../../src/job/job.ts';
import { retain } from '../../src/job/retain.ts';
import { copyCluster } from '../../src/second-store/copy-cluster.ts';
import {
  checkCopy,
  checkCopyIsCurrent,
  checkKept,
  checkListing,
  checkProof,
  checkStatus,
  checkWindow,
  currentWindows,
  restore,
} from './checks.ts';
import type { ModelStore } from './store.ts';
import { HOUR_MS, MINUTE_MS, World } from './world.ts';

/** Most lives are short, which keeps a seed cheap. */
const STEPS = [8, 8, 10, 10, 12, 12, 30];

async function write(world: World): Promise<void> {
  for (let count = world.random.below(3); count >= 0; count -= 1) {
    world.commit();
    if (world.random.chance(0.7)) await world.as('primary', () => world.primary.tail());
  }
  if (world.random.chance(0.3)) await world.as('primary', () => world.primary.merge());
  if (world.random.chance(0.5)) world.primary.files.push(world.history.length);
  // A full disk makes a member purge even what is not archived.
  if (world.random.chance(0.3)) world.primary.files.splice(0, world.primary.files.length - 1);
}

async function backUp(world: World): Promise<void> {
  if (!world.primary.ownsTimeline) await world.survey();
  if (!world.primary.ownsTimeline) return;
  const [state, startedMs] = [world.history.at(-1), world.timeOf('job')];
  // The donor lacks what is committed during the clone.
  if (world.random.chance(0.4)) await write(world);
  world.nowMs += 1_000;
  const donorMs = world.random.chance(0.3) ? world.timeOf('primary') : world.nowMs;
  await world.runJob(world.store, async (job: Job) => {
    const { store, timeline } = job;
    // Stores also have backups that 0.4.0 has dated in the future.
    const datedMs = Math.max(backupTime(job, donorMs), world.random.chance(0.5) ? Date.now() : 0);
    const [startedAt, consistentAt] = [startedMs, datedMs].map((ms) => new Date(ms).toISOString());
    const id = `${startedAt.replaceAll(/[-:]|\.\d+/g, '')}-${world.unique()}`;
    const [body, gtids] = [Buffer.from(`[${state.id}]`), String(state.executed)];
    const sizes = { bytes: 1, diskBytes: 1, storedBytes: body.length };
    const data = { file: 'data.tar.zst', sha256: hash('sha256', body), recipients: [], ...sizes };
    const facts = { id, timeline, startedAt, consistentAt, gtids, data, historyChecked: true };
    const rest = {
      owner: { name: id, uid: id },
      donor: '',
      mysql: { version: '9.7.4', settings: {} },
    };
    const put = (name: string, content: Buffer) =>
      store.put(backupFolder(timeline, id) + name, content);
    await put(data.file, body);
    await put('manifest.json', asJson({ formatVersion: 1, ...facts, ...rest }));
    const keeper = world.random.chance(0.15) ? 'pinned' : 'schedule-nightly';
    world.policy.keepers[keeper].push(id);
    world.note(`  backup ${id} of state ${state.id}, ${keeper}`);
    const verdict = { formatVersion: 1, verifiedAt: consistentAt, gtids, tables: 1 };
    if (world.random.chance(0.7)) await put('verified.json', asJson(verdict));
  });
}

async function applyRetention(world: World): Promise<void> {
  const { policy, replaces, store } = world;
  const before = await currentWindows(world);
  if (!world.primary.ownsTimeline) return;
  const sinceMs = world.nowMs - (policy.windowMs ?? policy.schedules[0].forMs) + MINUTE_MS;
  const result = await world.runJob(store, (job) => retain(job, { policy, replaces }));
  world.note(`  ${JSON.stringify(result)}`);
  const after = await currentWindows(world);
  // A period that ends with a commit from the future is longer than what the archive covers.
  const ahead = world.history.filter((it) => it.commitUs > it.trueMs * 1_000);
  checkKept(
    before.filter(({ toMs }) => !ahead.some((it) => it.commitUs === toMs * 1_000)),
    after,
    sinceMs,
  );
}

async function copy(world: World): Promise<void> {
  if (!world.primary.ownsTimeline) return;
  const { store: source, second, copyWindowMs: windowMs, replaces } = world;
  const order = { source, windowMs, replaces, isComplete: world.random.chance(0.3) };
  const outcome = await world.runJob(second, (job) => copyCluster(job, order));
  world.note(`  ${JSON.stringify(outcome)}`);
  const [timeline, window] = [world.timeline.clusterId, outcome?.recoverable];
  if (window !== undefined) await checkWindow(world, second, { timeline }, window);
  if (window !== undefined && (world.copied === undefined || world.random.chance(0.5)))
    world.copied = { timeline, window };
  if (outcome?.copiedUntilMs === world.timeOf('job')) await checkCopyIsCurrent(world);
}

async function failOver(world: World): Promise<void> {
  const { writer, files } = world.primary;
  const uuid = world.random.chance(0.5) ? world.random.pick(world.uuids) : undefined;
  await world.elect(writer.epoch + 1, world.random.chance(0.3) ? Infinity : files[0], uuid);
}

async function restoreInPlace(world: World): Promise<void> {
  if (world.store.isDown) return;
  const { clusterId } = world.timeline;
  const target = world.random.pick(world.transactions);
  const kind = world.random.pick(['before', 'after']);
  const point = { kind, gtid: target.own };
  const { state } = await restore(world, world.store, { upToTimeline: clusterId }, point);
  if (state === undefined) return;
  const expected = kind === 'after' ? target : target.previous;
  assert.equal(
    state.id,
    expected.id,
    `R2: a restore to ${kind} ${target.id} has state ${state.id}`,
  );
  await world.startTimeline(nextIncarnation(clusterId), state);
}

/** The namespace is lost, and a manifest brings the cluster back. */
async function recreate(world: World): Promise<void> {
  const store: ModelStore = world.random.pick([world.store, world.second]);
  if (store.isDown) return;
  const { timeline: parent } = world;
  const { state } = await restore(
    world,
    store,
    { timeline: parent.clusterId },
    { kind: 'archive-end' },
  );
  if (state === undefined) return;
  const clusterId = `c${Number(world.unique())}.1`;
  const origin = { parent, forkGtids: String(state.executed), atMs: world.timeOf('primary') };
  if (store === world.store) await writeRecord(store, { ...parent, clusterId }, ['origin', origin]);
  else world.store.objects.clear();
  world.note(`  from store ${store.description}`);
  world.replaces = undefined;
  await world.startTimeline(clusterId, state);
}

/** The majority is lost, and the survivor may lack the last transactions. */
async function recover(world: World): Promise<void> {
  const state = world.random.pick(world.history.slice(-3));
  await world.startTimeline(
    nextIncarnation(world.timeline.clusterId),
    state,
    world.primary.files[0],
  );
}

/** The first call takes a snapshot of the volumes, and the next one returns to it. */
async function rollBack(world: World): Promise<void> {
  const { volumes, history, primary } = world;
  world.volumes ??= { length: history.length, epoch: primary.writer.epoch };
  if (volumes === undefined) return;
  history.length = volumes.length;
  world.uuids = [];
  world.rolledBack.add(world.timeline.clusterId);
  await world.elect(volumes.epoch + 1, primary.files[0]);
}

/** What the condition ForeignHistory tells the user to do. */
async function separate(world: World): Promise<void> {
  world.replaces = world.timeline.clusterId;
  await world.startTimeline(
    `c${Number(world.unique())}`,
    world.history.at(-1),
    world.primary.files[0],
  );
}

async function changeStore(world: World): Promise<void> {
  world.store = world.stores.find((it) => it !== world.store);
  await failOver(world);
}

/** A lifecycle rule deletes a segment, or a verification finds it damaged. */
async function loseSegment(world: World): Promise<void> {
  const { store, timeline } = world;
  const keys = store.keysIn(timelineFolder(timeline)).filter((it) => it.endsWith('.seg'));
  if (store.isDown || keys.length === 0) return;
  const key = world.random.pick(keys);
  const isDeleted = world.random.chance(0.5);
  world.note(`  ${key} is ${isDeleted ? 'deleted' : 'damaged'}`);
  damage(store, key);
  if (isDeleted) await store.delete(key);
  // The audit of the index would reach it within minutes.
  world.primary.index.touch(await markDamaged(store, key, {}));
  await world.as('primary', () => world.primary.index.read());
}

async function loseBackup(world: World): Promise<void> {
  const { store, timeline } = world;
  const { backups = [] } = store.isDown ? {} : await listBackups(store, timeline);
  if (backups.length === 0) return;
  const { manifest } = world.random.pick(backups);
  world.note(`  ${manifest.id}`);
  damage(store, backupFolder(timeline, manifest.id) + manifest.data.file);
  await markFailed(store, manifest, 'its digest has changed', {});
}

function damage(store: ModelStore, key: string): void {
  const { content } = store.objects.get(key);
  content[content.length - 1] = 0;
}

function outage(world: World): void {
  world.random.pick([world.store, world.second]).isDown = true;
}

function stepClock(world: World): void {
  const skewMs = world.random.pick([-1, 1]) * world.random.pick([0.75, 0.75, 8, 720]) * HOUR_MS;
  world.skewMs = world.skewMs === 0 ? skewMs : 0;
  world.skewed.add(world.wrongClock);
  world.note(`  the ${world.wrongClock} is off by ${world.skewMs / HOUR_MS} h`);
}

const USUAL = [write, write, write, backUp, backUp, applyRetention];
/** Each life has only a few of these, so that they recur and meet each other. */
const UNUSUAL = [
  copy,
  copy,
  failOver,
  rollBack,
  restoreInPlace,
  recreate,
  recover,
  changeStore,
  loseSegment,
  loseBackup,
  outage,
];

async function live(world: World): Promise<void> {
  const stores = [...world.stores, world.second];
  const unusual = Array.from({ length: 4 }, () => world.random.pick(UNUSUAL));
  const events = [...USUAL, ...unusual, ...(world.wrongClock ? [stepClock] : [])];
  const steps = world.random.pick(STEPS);
  await world.elect(1, 0);
  for (let step = 0; step < steps; step += 1) {
    world.nowMs += world.random.pick([1, 30, 480]) * MINUTE_MS;
    const isSeparated = world.primary.isForeign && world.random.chance(0.5);
    const event = isSeparated ? separate : world.random.pick(step === 0 ? [backUp] : events);
    world.note(
      [event.name, ...stores.flatMap((it) => (it.isDown ? `${it.description} is down` : []))].join(
        ', ',
      ),
    );
    // Each Job can run on another node.
    if (world.wrongClock === 'job') stepClock(world);
    await event(world);
    for (const store of stores) store.isDown &&= world.random.chance(0.7);
  }
  for (const store of stores) store.isDown = false;
  await checkStatus(world);
  await checkCopy(world);
  await checkProof(world);
  await checkListing(world, world.random.pick(stores));
}

/** Lives must not overlap, because each replaces the clocks of the process. */
export async function runLife(seed: number): Promise<{ world: World; violation?: Error }> {
  // Node frees combined abort signals only when the event loop turns.
  await setImmediate();
  const world = new World(seed);
  const { now } = Date;
  Date.now = () => world.timeOf(world.actor);
  performance.now = () => world.nowMs;
  try {
    await live(world);
    return { world };
  } catch (error) {
    return { world, violation: error };
  } finally {
    Date.now = now;
    Reflect.deleteProperty(performance, 'now');
  }
}
