/** Exchanges the sites' profiles. A CA bundle can be large, so it is sent only when it changes. */
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { recordOf } from '@radondb/api';
import type { LinkFacts, LinkReport, SiteProfile } from '@radondb/api/agent-protocol';
import { settingDifferences } from '@radondb/api/my-cnf';
import type { AgentConfig } from '../../config/agent-config.ts';
import { mysqlTlsPaths } from '../mysqld/tls-paths.ts';

type Config = Pick<AgentConfig, 'tls' | 'sites' | 'backup' | 'comparedSettings'>;

interface Digested {
  readonly digest: string;
  readonly value: SiteProfile;
}

export class Profiles {
  readonly #config: Config;
  #own: Digested | null = null;
  #peer: Digested | null = null;

  constructor(config: Config) {
    this.#config = config;
  }

  /** Follows a rotation of the CA. While the file cannot be read, the last profile stays. */
  async refresh(): Promise<void> {
    const { tls, sites, backup, comparedSettings } = this.#config;
    if (sites === undefined) return;
    const ca = await readFile(mysqlTlsPaths(tls).caFile, 'utf8').catch(() => null);
    if (ca === null) return;
    const recipients = backup?.archive.enabled ? backup.recipients : [];
    const value = {
      ca,
      extraNames: sites.extraNames ?? [],
      hasBackups: backup !== undefined,
      ...(recipients.length > 0 && { recipients }),
      ...(comparedSettings && { settings: comparedSettings.changed }),
    };
    this.#own = { digest: hash('sha256', JSON.stringify(value)), value };
  }

  /** The field of a control request that names the profile which this member already has. */
  known(): { readonly knownProfile?: string } {
    return this.#peer === null ? {} : { knownProfile: this.#peer.digest };
  }

  answer(request: unknown): Pick<LinkFacts, 'profile'> {
    if (this.#own === null) return {};
    const { digest } = this.#own;
    return { profile: recordOf(request)['knownProfile'] === digest ? { digest } : this.#own };
  }

  hear({ profile }: LinkFacts): void {
    if (profile?.value !== undefined) this.#peer = { digest: profile.digest, value: profile.value };
  }

  /** As last heard, also while the link is down. */
  peerRecipients(): readonly string[] {
    return this.#peer?.value.recipients ?? [];
  }

  differences(facts: LinkFacts): Pick<LinkReport, 'settingsDiffer'> {
    const [here, there] = [this.#own?.value.settings, this.ofPeer(facts).settings];
    const settingsDiffer = here && there ? settingDifferences(here, there) : [];
    return settingsDiffer.length === 0 ? {} : { settingsDiffer };
  }

  /** @param facts the latest answer */
  ofPeer({ profile }: LinkFacts): Partial<SiteProfile> {
    return (profile && this.#peer?.value) ?? {};
  }
}
