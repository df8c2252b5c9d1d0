import { lookup } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { isRecord } from '@radondb/api';

/**
 * Resolves the other site's host name. Only one lookup runs at a time: a lookup cannot be
 * cancelled, and those for a dead site would otherwise fill the thread pool that raft needs.
 */
export class Resolver {
  readonly #hostsFile: string | undefined;
  #running: { readonly host: string; readonly addresses: Promise<readonly string[]> } | null = null;
  #turn = 0;

  constructor(hostsFile?: string) {
    this.#hostsFile = hostsFile;
  }

  /** Successive calls return the addresses of a name in turn. */
  async addressOf(host: string): Promise<string> {
    if (isIP(host) !== 0) return host;
    this.#running ??= {
      host,
      addresses: this.#resolve(host).finally(() => (this.#running = null)),
    };
    if (this.#running.host !== host) throw new Error('an earlier DNS lookup has not ended');
    const addresses = await this.#running.addresses;
    this.#turn += 1;
    return addresses[this.#turn % addresses.length] ?? host;
  }

  async #resolve(host: string): Promise<readonly string[]> {
    if (this.#hostsFile !== undefined) {
      const hosts: unknown = JSON.parse(await readFile(this.#hostsFile, 'utf8'));
      const address = isRecord(hosts) ? hosts[host] : undefined;
      if (typeof address === 'string') return [address];
      // Do not query the host's DNS server for a local Service that does not exist yet.
      if (/^[^.]+-link(\.[^.]+\.svc(\.cluster\.local)?)?$/.test(host))
        throw new Error(`there is no Service ${host}`);
    }
    return (await lookup(host, { all: true })).map(({ address }) => address).toSorted();
  }
}
