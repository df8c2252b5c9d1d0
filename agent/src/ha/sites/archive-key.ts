/** Tests the key for the other site's binlog archive before a disaster requires it. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ARCHIVE_KEY_FILE } from '@radondb/api';
import type { LinkReport } from '@radondb/api/agent-protocol';
import { codeOf, messageOf } from '@radondb/runtime';
import { startWorker } from '../../workers/start-worker.ts';
import type { FallbackParts } from './archive-fallback.ts';
import type { KeyTrial } from './archive-key.worker.ts';

const RETRY_MS = 60_000;

export class ArchiveKey {
  readonly #parts: Pick<FallbackParts, 'config' | 'clock'>;
  #tried = '';
  #retryAtMs = Number.POSITIVE_INFINITY;
  #problem: string | null = null;

  constructor(parts: Pick<FallbackParts, 'config' | 'clock'>) {
    this.#parts = parts;
  }

  report(): Pick<LinkReport, 'archiveKeyProblem'> {
    return this.#problem === null ? {} : { archiveKeyProblem: this.#problem };
  }

  /** Starts a worker only if the key or the recipients have changed. It never throws. */
  async check(recipients: readonly string[], signal: AbortSignal): Promise<void> {
    const { config, clock } = this.#parts;
    const file = config.link && recipients.length > 0 && join(config.link.folder, ARCHIVE_KEY_FILE);
    const trial: KeyTrial = {
      recipients,
      key: file ? await readFile(file, 'utf8').catch(() => null) : null,
    };
    const tried = JSON.stringify(trial);
    if (tried === this.#tried && clock.monotonicMs() < this.#retryAtMs) return;
    this.#tried = tried;
    this.#retryAtMs = Number.POSITIVE_INFINITY;
    const problem = file ? await this.#try(trial, signal) : null;
    if (tried === this.#tried) this.#problem = problem;
  }

  async #try(trial: KeyTrial, signal: AbortSignal): Promise<string | null> {
    try {
      await startWorker('archive-key', trial, { signal }).done;
      return null;
    } catch (error) {
      if (codeOf(error) === 'KeyInvalid') return messageOf(error);
      this.#retryAtMs = this.#parts.clock.monotonicMs() + RETRY_MS;
      return `Cannot check the key of the binlog archive: ${messageOf(error)}`;
    }
  }
}
