/** The two sources of a lead's copy that belong to no epoch of either site. */
import { join } from 'node:path';
import { ARCHIVE_KEY_FILE } from '@radondb/api';
import type { LinkFacts, SiteAnswer, SiteRequest } from '@radondb/api/agent-protocol';
import { codeOf } from '@radondb/runtime';
import { startWorker } from '../../workers/start-worker.ts';
import type { CloneProgress, ReplicationSource } from '../ports.ts';
import type { SeedOrder, SiteDonor, SiteSeeds, TunnelTarget } from '../site-ports.ts';
import type { FallbackParts } from './archive-fallback.ts';
import type { SeedInput, SeedProgress } from './site-seed.worker.ts';

export interface SeedLink {
  ask(request: SiteRequest, signal: AbortSignal): Promise<SiteAnswer & Pick<LinkFacts, 'archive'>>;
  open(target: TunnelTarget): Promise<ReplicationSource>;
}

export class Seeds implements SiteSeeds {
  readonly #parts: Pick<FallbackParts, 'config' | 'log'>;
  readonly #link: SeedLink;
  #tried = new Set<string>();

  constructor(parts: Pick<FallbackParts, 'config' | 'log'>, link: SeedLink) {
    this.#parts = parts;
    this.#link = link;
  }

  async download(
    order: SeedOrder,
    onProgress: (progress: CloneProgress) => void,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { config, log } = this.#parts;
    const { archive } = await this.#link.ask({ status: null }, signal);
    if (config.backup === undefined || config.link === undefined || archive === null) return false;
    const input: SeedInput = {
      ...order,
      store: config.backup.store,
      timeline: { ...archive, clusterId: order.writer.clusterId },
      keyFile: join(config.link.folder, ARCHIVE_KEY_FILE),
      tried: [...this.#tried],
    };
    const onMessage = ({ backup, ...bytes }: SeedProgress): void => {
      if (!this.#tried.has(backup)) log.info({ backup }, 'downloading a backup of the other site');
      this.#tried.add(backup);
      onProgress({ ...bytes, source: `backup ${backup}` });
    };
    await startWorker('site-seed', input, { signal, onMessage }).done.catch((error: unknown) => {
      const isNoFaultOfBackup = signal.aborted || codeOf(error) === 'VolumeTooSmall';
      if (isNoFaultOfBackup) this.#tried = new Set(input.tried);
      throw error;
    });
    return true;
  }

  async openDonor(signal: AbortSignal): Promise<SiteDonor | null> {
    const { status, donor } = await this.#link.ask({ status: null, wantsDonor: true }, signal);
    if (donor === undefined || status.writer === null) return null;
    this.#parts.log.info({ donor }, 'cloning a replica of the other site');
    return { name: donor, source: await this.#link.open({ ...status.writer, donor }) };
  }

  async distrusted(signal: AbortSignal): Promise<readonly string[]> {
    return (await this.#link.ask({ status: null, wantsDonor: true }, signal)).distrusted ?? [];
  }
}
