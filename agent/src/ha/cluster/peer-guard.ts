/**
 * Admits one process for each member (I15). A copy of a pod has the member's certificate, cluster ID
 * and raft log, so only the address tells them apart: the member is the process that answers there.
 */
import { isIP, type Socket } from 'node:net';
import { type Finding, isEarlierIncarnation } from '@radondb/api';
import { type Clock, codeOf, type Logger } from '@radondb/runtime';
import type { AgentConfig, PeerConfig } from '../../config/agent-config.ts';
import { type AddressBook, plainAddress } from './address-book.ts';
import type { HealthTable } from './health-table.ts';
import { isFromMeshProxy } from './peer-watch.ts';

/** A member that has been silent for this long may have moved, so its old address is not awaited. */
const SILENT_MS = 2_000;
/** After a stall of this agent, the reports that have arrived meanwhile are read first. */
const SHORTEST_WAIT_MS = 50;
const ASK_AGAIN_MS = 1_000;
const REPORT_MS = 15_000;
const REMEMBER_MS = 600_000;

export interface Claim {
  /** The name in the caller's certificate. */
  readonly member: string;
  readonly instance: string | undefined;
  readonly socket: Pick<Socket, 'remoteAddress' | 'localAddress'>;
}

interface Process {
  readonly member: string;
  readonly instance: string | undefined;
  /** Null behind a service mesh. */
  readonly address: string | null;
}

export interface PeerGuardParts {
  readonly config: Pick<AgentConfig, 'clusterId' | 'member' | 'peers'>;
  readonly instance: string;
  readonly book: Pick<AddressBook, 'heard' | 'of' | 'resolve' | 'saved'>;
  readonly health: Pick<HealthTable, 'of'>;
  readonly clock: Clock;
  readonly log: Logger;
  /** Asks the agent at `peer.host` for its instance. */
  identify(peer: PeerConfig): Promise<{ readonly instance: string }>;
  /** Another process has become this member. Close all connections of the former one. */
  onReplaced(peer: PeerConfig): void;
}

export class PeerGuard {
  readonly #parts: PeerGuardParts;
  readonly #admitted = new Map<string, Process>();
  readonly #inquiries = new Map<string, Promise<void>>();
  /** By `placeOf`, so that a copy stays refused when it restarts, and while the member is down. */
  readonly #refused = new Map<string, { readonly process: Process; readonly atMs: number }>();
  #firstInquiryMs: number | undefined;

  constructor(parts: PeerGuardParts) {
    this.#parts = parts;
  }

  /** It makes no call for a process that is known, or that connects from the member's address. */
  async admits({ member, instance, socket }: Claim): Promise<boolean> {
    const { config, book } = this.#parts;
    // The connection has closed.
    if (socket.remoteAddress === undefined) return false;
    const address = isFromMeshProxy(socket) ? null : plainAddress(socket.remoteAddress);
    const process = { member, instance, address };
    if (instance === this.#parts.instance || this.#isAdmitted(process)) return true;
    const clusterId = instance === undefined ? config.clusterId : clusterOf(instance);
    // During a recovery, the members change their cluster ID one after another.
    if (areRelated(clusterId, config.clusterId)) return false;
    if (clusterId !== config.clusterId || member === config.member) return this.#refuse(process);
    const peer = config.peers.find(({ name }) => name === member);
    if (peer === undefined) return true;
    if (address === book.of(peer.host)) this.#admit(peer, process, address);
    else await this.#inquireOnce(peer, process);
    return this.#isAdmitted(process) || this.#refuse(process);
  }

  findings(): readonly Finding[] {
    const nowMs = this.#parts.clock.monotonicMs();
    const names = [...this.#refused.values()]
      .filter(({ atMs }) => nowMs - atMs < REPORT_MS)
      .map(({ process: { member, address } }) => (address ? `${member} at ${address}` : member));
    if (names.length === 0) return [];
    const message = `refusing a second process that claims to be ${[...new Set(names)].sort().join(', ')}. It is a copy of the pod, or a replaced pod that still runs: stop it`;
    return [{ type: 'MembersUnique', status: 'False', reason: 'DuplicateMember', message }];
  }

  #isAdmitted(process: Process): boolean {
    const known = this.#admitted.get(process.member);
    return known !== undefined && idOf(known) === idOf(process);
  }

  async #inquireOnce(peer: PeerConfig, process: Process): Promise<void> {
    const id = idOf(process);
    const forget = (): void => {
      setTimeout(() => this.#inquiries.delete(id), ASK_AGAIN_MS).unref();
    };
    const inquiry = this.#inquiries.getOrInsertComputed(id, () =>
      this.#inquire(peer, process).finally(forget),
    );
    await inquiry;
  }

  /**
   * The process is admitted if it is at the last known address or at the one in DNS, however late
   * that turns out. A pod that has moved must not wait for DNS, so it suffices that no other answers.
   */
  async #inquire(peer: PeerConfig, process: Process): Promise<void> {
    const { book, clock, health } = this.#parts;
    const beganMs = clock.monotonicMs();
    this.#firstInquiryMs ??= beganMs;
    const heardAtMs = health.of(peer.name)?.heardAtMs ?? this.#firstInquiryMs;
    const before = this.#admitted.get(peer.name);
    let isTaken = false;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(
        resolve,
        Math.max(SHORTEST_WAIT_MS, heardAtMs + SILENT_MS - beganMs),
      );
      const look = async (host: string | undefined): Promise<void> => {
        if (host === undefined) return;
        const found = await this.#whoIsAt({ ...peer, host }, process);
        isTaken ||= found === 'another';
        if (found !== 'it') return;
        this.#admit(peer, process, host);
        resolve();
      };
      const known = book.saved(peer.host);
      const inDns = book.resolve(peer.host).then((it) => look(it === known ? undefined : it));
      void Promise.allSettled([look(known), inDns]).then(() => {
        clearTimeout(timer);
        resolve();
      });
    });
    const hasCalled =
      this.#admitted.get(peer.name) !== before || (health.of(peer.name)?.heardAtMs ?? 0) > beganMs;
    this.#forgetRefusals();
    if (!isTaken && !hasCalled && !this.#refused.has(placeOf(process)))
      this.#admit(peer, process, process.address);
  }

  async #whoIsAt(peer: PeerConfig, process: Process): Promise<'it' | 'another' | 'nobody'> {
    if (peer.host === process.address) return 'it';
    try {
      const { instance } = await this.#parts.identify(peer);
      if (instance === process.instance) return 'it';
      return clusterOf(instance) === this.#parts.config.clusterId ? 'another' : 'nobody';
    } catch (error) {
      if (codeOf(error) !== 'NOT_FOUND') return 'nobody';
      // Unsupported agents have no instance. Two differ only if their addresses can be compared.
      const differs = process.instance !== undefined || areComparable(peer.host, process.address);
      return differs ? 'another' : 'it';
    }
  }

  #admit(peer: PeerConfig, process: Process, at: string | null): void {
    if (this.#isAdmitted(process)) return;
    const former = this.#admitted.get(peer.name);
    this.#admitted.set(peer.name, process);
    this.#refused.delete(placeOf(process));
    this.#parts.book.heard(peer.host, at ?? undefined);
    if (former === undefined) return;
    const hasMoved = former.address !== process.address || process.address === null;
    const differs =
      former.instance !== process.instance || areComparable(former.address, process.address);
    if (hasMoved && differs) this.#parts.onReplaced(peer);
  }

  #refuse(process: Process): false {
    const { clock, log } = this.#parts;
    const { member: peer, address, instance } = process;
    this.#forgetRefusals();
    if (!this.#refused.has(placeOf(process)))
      log.warn({ peer, address, instance }, 'refusing a second process with the name of a member');
    this.#refused.set(placeOf(process), { process, atMs: clock.monotonicMs() });
    return false;
  }

  #forgetRefusals(): void {
    const nowMs = this.#parts.clock.monotonicMs();
    for (const [place, { atMs }] of this.#refused)
      if (nowMs - atMs > REMEMBER_MS) this.#refused.delete(place);
  }
}

function idOf({ member, instance, address }: Process): string {
  return `${member} ${instance ?? address}`;
}

function placeOf({ member, instance, address }: Process): string {
  return `${member} ${address ?? instance}`;
}

function clusterOf(instance: string): string {
  return instance.slice(0, instance.lastIndexOf('/'));
}

function areRelated(one: string, other: string): boolean {
  return isEarlierIncarnation(one, other) || isEarlierIncarnation(other, one);
}

/** One pod can have an address of each IP family. */
function areComparable(one: string | null, other: string | null): boolean {
  return isIP(one ?? '') === isIP(other ?? '');
}
