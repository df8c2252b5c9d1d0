/**
 * While the link is down, the sites tell each other of a forced promotion through their shared
 * backup store. Nothing waits for that store, and a failure only leaves a split as it is.
 */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { LinkFacts, SiteStatus } from '@radondb/api/agent-protocol';
import { clusterFolder } from '@radondb/api/backup';
import { messageOf, pause } from '@radondb/runtime';
import { writeFileDurably } from '@radondb/runtime/files';
import { type RunningWorker, startWorker } from '../../workers/start-worker.ts';
import { type ClusterState, currentPrimaryTerm } from '../core/cluster-log.ts';
import type { Promotion } from '../core/site-step.ts';
import type { FallbackParts } from './archive-fallback.ts';
import type { LinkKeys } from './keys.ts';
import type { NoticeInput, NoticeMessage, OwnNotice } from './site-promotion.worker.ts';

const RESTART_MS = 5_000;
const RENEW_MS = 60_000;
/** An older notice is from a site that may no longer exist, or from a restored store. */
const VALID_MS = 5 * RENEW_MS;

/** The cluster that last answered through the link. Only its notice counts. */
interface Partner {
  /** `spec.sites.peer` at that time. */
  readonly peer: string;
  readonly clusterId: string;
  readonly folder: string | null;
}

export class PromotionNotices {
  readonly #parts: Pick<FallbackParts, 'config' | 'clock' | 'log'>;
  readonly #file: string;
  /** The content of that file; undefined until it has been read. */
  #partner: string | undefined;
  #running: { readonly for: string; readonly stop: AbortController } | null = null;
  #worker: RunningWorker<void> | null = null;
  #found: Promotion | null = null;

  constructor(parts: Pick<FallbackParts, 'config' | 'clock' | 'log'>) {
    this.#parts = parts;
    this.#file = join(parts.config.directory, 'agent', 'peer-site');
  }

  found(): Promotion | null {
    return this.#found;
  }

  async remember({ clusterId }: SiteStatus, archive: LinkFacts['archive']): Promise<void> {
    const folder = archive && clusterFolder(archive);
    const text = JSON.stringify({ peer: this.#peer(), clusterId, folder } satisfies Partner);
    if (text === this.#partner) return;
    this.#partner = text;
    // An outdated file would be worse than none.
    await writeFileDurably(this.#file, text).catch(() => this.#removeFile());
  }

  /** To be called periodically. @param keys null while the link is up */
  async update(state: ClusterState, keys: LinkKeys | null): Promise<void> {
    const saved = this.#partner ?? (await readFile(this.#file, 'utf8').catch(() => ''));
    this.#partner ??= saved;
    if (this.#parts.config.sites === undefined && this.#partner !== '') {
      this.#partner = '';
      await this.#removeFile();
    }
    const { site, clusterId } = state;
    const isPrimary = currentPrimaryTerm(state)?.primary === this.#parts.config.member;
    const partner: Partner | null = keys && this.#partner ? JSON.parse(this.#partner) : null;
    const isActive = site?.role === 'active' && isPrimary && clusterId !== null;
    if (!keys || !isActive || partner?.peer !== this.#peer()) return this.stop();
    this.#start(clusterId, partner, keys);
    // The loss becomes exact when the other site has fenced itself.
    if (site.loss?.exact !== false) return;
    const nowMs = this.#parts.clock.unixMs();
    const atMs = nowMs - (nowMs % RENEW_MS);
    const text = keys.sealPromotion({
      from: clusterId,
      to: partner.clusterId,
      term: site.term,
      atMs,
    });
    this.#worker?.send({ atMs, text } satisfies OwnNotice);
  }

  stop(): void {
    this.#running?.stop.abort();
    this.#running = null;
    this.#worker = null;
    this.#found = null;
  }

  #peer(): string {
    const { name, address } = this.#parts.config.sites?.peer ?? {};
    return `${name} ${address}`;
  }

  async #removeFile(): Promise<void> {
    await rm(this.#file, { force: true }).catch(() => {});
  }

  #start(clusterId: string, partner: Partner, keys: LinkKeys): void {
    const { backup, clusterName: name } = this.#parts.config;
    const key = JSON.stringify([partner, keys.id]);
    if (key === this.#running?.for) return;
    this.stop();
    if (backup === undefined || partner.folder === null) return;
    const input: NoticeInput = {
      store: backup.store,
      ownFolder: `${clusterFolder({ namespace: backup.namespace, name })}${clusterId}/`,
      peerFolder: `${partner.folder}${partner.clusterId}/`,
      validMs: VALID_MS,
    };
    const stop = new AbortController();
    this.#running = { for: key, stop };
    void this.#watch(input, stop.signal, (text) => {
      const notice = keys.openPromotion(text);
      const ageMs = Math.abs(this.#parts.clock.unixMs() - (notice?.atMs ?? 0));
      if (notice?.from !== partner.clusterId || ageMs >= VALID_MS) return;
      // The store can also hold a recent notice of an earlier promotion.
      if (notice.term >= (this.#found?.term ?? 0)) this.#found = notice;
    });
  }

  async #watch(
    input: NoticeInput,
    signal: AbortSignal,
    read: (text: string) => void,
  ): Promise<void> {
    const warn = (error: string): void =>
      this.#parts.log.warn({ error }, 'cannot exchange promotions through the backup store');
    const onMessage = (message: NoticeMessage): void => {
      if ('error' in message) warn(message.error);
      else if (!signal.aborted) read(message.text);
    };
    while (!signal.aborted) {
      try {
        this.#worker = startWorker('site-promotion', input, { signal, onMessage });
        await this.#worker.done;
      } catch (error) {
        if (!signal.aborted) warn(messageOf(error));
      }
      await pause(RESTART_MS, signal);
    }
  }
}
