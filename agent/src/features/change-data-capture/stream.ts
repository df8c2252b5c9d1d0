/** Serves one request for the binlog: first what the primary has purged, and then its own binlog. */
import {
  EMPTY_GTIDS,
  type GtidSet,
  gtidsOverlap,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import { ERRORS, Refusal } from '@radondb/proxy/protocol';
import { messageOf } from '@radondb/runtime';
import type { AgentView } from './agent-view.ts';
import type { ArchiveSource } from './archive-source.ts';
import type { DumpRequest } from './commands.ts';
import type { Delivery } from './delivery.ts';
import { DumpSession } from './dump-session.ts';
import type { EndpointInput, OtherMember } from './messages.ts';
import {
  binlogsOf,
  type DumpSettings,
  divergedError,
  isUnknown,
  missingError,
  suppliers,
  unknownGtids,
} from './supply.ts';

export interface Endpoint {
  readonly input: EndpointInput;
  readonly agent: AgentView;
  /** Aborts when the consumer's connection is to end. */
  readonly signal: AbortSignal;
}

export interface Stream extends Endpoint {
  readonly request: DumpRequest;
  readonly settings: DumpSettings;
  readonly delivery: Delivery;
  /** A number that no other stream has at this time. */
  readonly place: number;
}

/** A snapshot of a replica can have a transaction shortly before the primary has committed it. */
const COMMIT_MS = 2_000;
/** After a failover, the other members need a moment to follow the new primary. */
const SUPPLIER_MS = 10_000;

/** @throws Refusal if the consumer has transactions that the cluster does not have */
export async function checkHistory({
  agent,
  request,
  settings,
  signal,
}: Omit<Stream, 'place'>): Promise<void> {
  for (const untilMs = performance.now() + COMMIT_MS; ;) {
    const isFresh = await agent.readWatermark(signal);
    const unknown = unknownGtids(request.has, settings.uuid, agent.watermark ?? EMPTY_GTIDS);
    if (isFresh && isEmptyGtids(unknown)) return;
    if (performance.now() < untilMs) continue;
    if (isFresh) throw divergedError(unknown);
    throw new Refusal(ERRORS.tryAgain, 'The cluster has no available primary');
  }
}

/** @returns the payload of the EOF packet, if the consumer asked for one */
export async function runStream(stream: Stream): Promise<Buffer> {
  const { input, request, delivery, signal } = stream;
  for (;;) {
    let missing: GtidSet;
    {
      using own = await DumpSession.open(input, null, signal);
      const has = delivery.position;
      missing = subtractGtids(await own.purged(), has);
      if (isEmptyGtids(missing)) {
        const replies = await startDump(own, null, { ...request, has }, stream);
        const eof = await delivery.forward(replies, null);
        if (request.stopsAtEnd) return eof;
        throw new Error('the dump was interrupted');
      }
    }
    await sendSomeOf(missing, stream);
  }
}

async function startDump(
  session: DumpSession,
  member: OtherMember | null,
  request: DumpRequest,
  stream: Stream,
): Promise<AsyncIterable<Buffer>> {
  using probe = await DumpSession.open(stream.input, member, stream.signal);
  // After a purge in between, the next attempt looks for another source.
  const chosen = await probe.firstFileFor(request.has).catch((error: unknown) => {
    throw new Refusal(ERRORS.tryAgain, `Cannot start the dump: ${messageOf(error)}`);
  });
  const file = await session.fileBefore(chosen);
  return session.dump({ ...request, file, place: stream.place }, settingsNow(stream));
}

/** What a consumer of this account can get although the primary has purged it. */
export async function suppliedGtids(user: string, endpoint: Endpoint): Promise<GtidSet> {
  const { members, purged, consumers } = endpoint.agent.situation;
  let supplied = binlogsOf(members);
  for (const { retainedAfter } of consumers.filter((it) => it.user === user)) {
    const has = parseGtidSet(retainedAfter);
    const missing = subtractGtids(parseGtidSet(purged), unionGtids(has, supplied));
    if (isEmptyGtids(missing)) continue;
    // While a member or the store is down, the consumer must not conclude that it needs a snapshot.
    const gtids = members.some(isUnknown)
      ? missing
      : await archiveSource(endpoint)
          .then((archive) => archive?.gtids(has, missing) ?? EMPTY_GTIDS)
          .catch(() => missing);
    supplied = unionGtids(supplied, gtids);
  }
  return supplied;
}

/** Returns once some missing transactions have been sent. Each source continues without a gap. */
async function sendSomeOf(missing: GtidSet, stream: Stream): Promise<void> {
  const { agent, delivery, signal } = stream;
  const { position: has } = delivery;
  const hasAdvanced = (): boolean => gtidsOverlap(delivery.position, missing);
  let obstacle: string | null = null;
  const attempt = async (source: string, send: () => Promise<void>): Promise<boolean> => {
    await send().catch((error: unknown) => {
      signal.throwIfAborted();
      obstacle = `${source} cannot be read (${messageOf(error)})`;
      // The consumer has a part of a transaction, which only a new connection discards.
      if (!delivery.isBetweenTransactions) throw missingError(missing, obstacle);
    });
    return hasAdvanced();
  };
  for (let round = 0, untilMs = performance.now() + SUPPLIER_MS; ; round += 1) {
    const members = suppliers(has, missing, agent.situation.members);
    for (const member of members) {
      if (!member.isFollowing) obstacle = `${member.name}, which may have them, is not available`;
      else if (await attempt(member.name, () => sendFromMember(member, missing, stream))) return;
    }
    if (round === 0 && (await attempt('the archive', () => sendFromArchive(missing, stream))))
      return;
    if (members.length === 0 || performance.now() > untilMs) throw missingError(missing, obstacle);
    await agent.nextSituation(signal);
  }
}

async function sendFromMember(member: OtherMember, wanted: GtidSet, stream: Stream): Promise<void> {
  const { input, request, delivery, signal } = stream;
  using session = await DumpSession.open(input, member, signal);
  const has = unionGtids(delivery.position, subtractGtids(parseGtidSet(member.executed), wanted));
  const replies = await startDump(session, member, { ...request, has, stopsAtEnd: true }, stream);
  await delivery.forward(replies, wanted);
}

async function sendFromArchive(missing: GtidSet, stream: Stream): Promise<void> {
  const { delivery } = stream;
  const hasChecksum = (): boolean => settingsNow(stream).checksum === 'CRC32';
  const replies = (await archiveSource(stream))?.dump(delivery.position, missing, hasChecksum);
  if (replies !== undefined) await delivery.forward(replies, missing);
}

async function archiveSource({ input, signal }: Endpoint): Promise<ArchiveSource | null> {
  if (input.archive === null) return null;
  const source = await import('./archive-source.ts');
  return new source.ArchiveSource(input.archive, input.serverId, signal);
}

/** The first event of a dump has a checksum only if the consumer expects one by then. */
function settingsNow({ settings, delivery }: Stream): DumpSettings {
  return delivery.hasFormat ? { ...settings, checksum: 'CRC32' } : settings;
}
