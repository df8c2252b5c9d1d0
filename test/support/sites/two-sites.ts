import { cpSync, globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { equalGtids, LINK_PORT, parseGtidSet } from '@radondb/api';
import type { ProfileOptions } from '../cluster/profile.ts';
import { DemoCluster } from '../cluster/radondb-command.ts';
import { Site, until } from './site.ts';

type SiteName = 'east' | 'west';

const manifestOf = (self: SiteName, spec: object, peer: object, more: object = {}) =>
  JSON.stringify({
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: self },
    spec: {
      ...spec,
      sites: { self, peer, secretName: `${self}-link`, active: 'east', term: 1, ...more },
    },
  });

async function up({ runtime }: Site, ...manifests: string[]): Promise<void> {
  const file = join(runtime.folder, 'sites.yaml');
  writeFileSync(file, manifests.join('\n---\n'));
  await runtime.ok('up', '--detach', '-f', file, '--timeout', '150s');
}

export class TwoSites {
  active: Site;
  standby: Site;
  readonly #runtimes: readonly DemoCluster[];

  /** @param areApart each site has a data folder, an API server and a controller of its own */
  constructor(areApart: boolean, env: NodeJS.ProcessEnv = {}, profile: ProfileOptions = {}) {
    this.#runtimes = Array.from({ length: areApart ? 2 : 1 }, () => new DemoCluster(env, profile));
    this.active = new Site('east', { runtime: this.#runtimes[0]! });
    this.standby = new Site('west', { runtime: this.#runtimes.at(-1)! });
  }

  async start(replicas: Readonly<Record<SiteName, number>>, spec: object = {}): Promise<void> {
    const { active: east, standby: west } = this;
    const manifest = (self: SiteName, peer: SiteName, address?: string) =>
      manifestOf(self, { ...spec, replicas: replicas[self] }, { name: peer, address });
    const pair = (...args: string[]) => this.#site(east, 'pair', '--timeout', '150s', ...args);
    if (east.runtime === west.runtime) {
      const west7443 = manifest('west', 'east', `east-link:${LINK_PORT}`);
      await up(east, manifest('east', 'west', `west-link:${LINK_PORT}`), west7443);
    } else {
      // Neither site is Ready before they have been paired.
      const declared = ({ runtime, name }: Site) =>
        runtime.eventually(`${name} is declared`, async () =>
          (await runtime.inProcess('status', name)).out.includes(`${name}-0`),
        );
      await Promise.all([
        up(east, manifest('east', 'west')),
        declared(east).then(() =>
          Promise.all([up(west, manifest('west', 'east')), declared(west).then(() => pair())]),
        ),
      ]);
    }
    for (const site of [east, west]) {
      await site.whole();
      await site.aimRelay();
    }
    await pair('--address', await east.relay.listen(), '--peer-address', await west.relay.listen());
  }

  /** Only east, for sites that share a data folder. `addStandby` completes the pair. */
  async startAlone(replicas: number): Promise<void> {
    await up(
      this.active,
      manifestOf('east', { replicas }, { name: 'west' }, { waitForPeer: false }),
    );
    await this.active.whole();
    await this.active.aimRelay();
  }

  /** Resolves when west is current. */
  async addStandby(replicas: number): Promise<void> {
    const { active: east, standby: west } = this;
    const { spec } = await east.cluster();
    const peer = { name: 'east', address: await east.relay.listen() };
    await west.create(JSON.parse(manifestOf('west', { ...spec, replicas }, peer)));
    await until('west has a status', () => west.status());
    const address = await west.relay.listen();
    const pair = ['site', 'pair', 'east', '--peer-address', address, '--timeout', '20m'];
    await Promise.all([west.aimRelay(), east.runtime.read(...pair)]);
  }

  async #site(site: Site, command: string, ...args: string[]): Promise<string> {
    const other = site === this.active ? this.standby : this.active;
    const peer = site.runtime === other.runtime ? [] : ['--peer-data', other.runtime.data];
    return await site.runtime.ok('site', command, site.name, ...peer, ...args);
  }

  async switch(): Promise<void> {
    await this.#site(this.active, 'switch', '--to', this.standby.name, '--timeout', '90s');
    [this.active, this.standby] = [this.standby, this.active];
  }

  async promote(): Promise<void> {
    const { runtime, name } = this.standby;
    await runtime.ok('site', 'promote', name, '--accept-data-loss', '--timeout', '60s');
    [this.active, this.standby] = [this.standby, this.active];
  }

  cutLink(): void {
    for (const { relay } of [this.active, this.standby]) relay.isCut = true;
  }

  /** @param cutsWhen cuts the link again as soon as it holds */
  mendLink(cutsWhen: (() => boolean) | null = null): void {
    for (const { relay } of [this.active, this.standby]) {
      relay.mend();
      relay.cutsWhen = cutsWhen;
    }
  }

  /** For a pair without clients: until every member of both sites has executed the same. */
  async converged(): Promise<void> {
    await this.active.runtime.eventually('both sites have the same transactions', async () => {
      const members = [await this.active.whole(), await this.standby.whole()].flatMap(
        (status) => status.members ?? [],
      );
      const sets = members.map(({ gtidExecuted }) => parseGtidSet(gtidExecuted ?? ''));
      return sets.every((set) => equalGtids(set, sets[0]!));
    });
  }

  /** SITES_LOGS names a folder in which the logs are kept. */
  async close(): Promise<void> {
    const kept = process.env['SITES_LOGS'];
    for (const { relay } of [this.active, this.standby]) relay.close();
    for (const [index, runtime] of this.#runtimes.entries()) {
      for (const log of kept ? globSync('**/*.log', { cwd: runtime.data }) : [])
        cpSync(join(runtime.data, log), join(kept!, String(index), log));
      await runtime.close();
    }
  }
}
