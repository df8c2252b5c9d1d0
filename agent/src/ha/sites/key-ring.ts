import { LINK_REASONS } from '@radondb/api/agent-protocol';
import type { AgentConfig } from '../../config/agent-config.ts';
import { LinkKeys, readLinkFiles } from './keys.ts';
import { LinkError } from './protocol.ts';

const NOT_MOUNTED = new LinkError(
  LINK_REASONS.notMounted,
  'The link starts when the members have been restarted with the link Secret: see the condition PendingRestart.',
);

/** The current keys of the mounted link Secret, which can appear, change and disappear. */
export class KeyRing {
  readonly #config: Pick<AgentConfig, 'link' | 'sites'>;
  #current: LinkKeys | LinkError = NOT_MOUNTED;
  #read = '';
  #version = 0;

  constructor(config: Pick<AgentConfig, 'link' | 'sites'>) {
    this.#config = config;
  }

  get keys(): LinkKeys | null {
    return this.#current instanceof LinkKeys ? this.#current : null;
  }

  get problem(): LinkError | null {
    return this.#current instanceof LinkError ? this.#current : null;
  }

  /** Changes whenever the keys do. */
  get version(): number {
    return this.#version;
  }

  /** @throws LinkError that says what is wrong with the Secret */
  async require(): Promise<LinkKeys> {
    if (this.#version === 0) await this.refresh();
    if (this.#current instanceof LinkError) throw this.#current;
    return this.#current;
  }

  async refresh(): Promise<void> {
    const { link, sites } = this.#config;
    if (link === undefined || sites === undefined) return;
    const files = await readLinkFiles(link.folder);
    const read = JSON.stringify(files);
    if (read === this.#read) return;
    this.#read = read;
    this.#version += 1;
    try {
      this.#current = new LinkKeys(files, sites.self);
    } catch (error) {
      if (!(error instanceof LinkError)) throw error;
      this.#current = error;
    }
  }
}
