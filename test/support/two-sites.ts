/** Two local sites, east and west, whose link runs through relays that a test can cut. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, globSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { equalGtids, LINK_PORT, type MysqlCluster, parseGtidSet } from '@radondb/api';
import { runCli } from '../../cli/test/run-cli.ts';
import type { Credentials } from '../chaos/mysql-database.ts';
import type { ProfileOptions } from './profile.ts';
import { DemoCluster } from './radondb-command.ts';

type SiteName = 'east' | 'west';

/** Stands in for a site's link Service. While it is cut, bytes vanish and nothing is reset. */
class Relay {
  isCut = false;
  /** Asked before each chunk passes. */
  cutsWhen: (() => boolean) | null = null;
  hosts: readonly string[] = [];
  readonly #sockets = new Set<Socket>();
  #turn = 0;
  readonly #server = createServer({ noDelay: true }, (from) => {
    const host = this.hosts[this.#turn++ % this.hosts.length]!;
    const to = connect({ host, port: LINK_PORT, noDelay: true });
    for (const [a, b] of [
      [from, to],
      [to, from],
    ] as const) {
      this.#sockets.add(a);
      a.on('data', (bytes) => {
        this.isCut ||= this.cutsWhen?.() === true;
        if (!this.isCut) b.write(bytes);
      });
      a.on('error', () => {});
      a.on('close', () => {
        this.#sockets.delete(a);
        if (!this.isCut) b.end();
      });
    }
  });

  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Connections that have lost bytes cannot go on. */
  mend(): void {
    this.isCut = false;
    this.cutsWhen = null;
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.#server.close();
    this.mend();
  }
}

function isRunning(pid: number | undefined): boolean {
  try {
    return pid !== undefined && process.kill(pid, 0);
  } catch {
    return false;
  }
}

export class Site {
  readonly name: SiteName;
  readonly box: DemoCluster;
  readonly relay = new Relay();

  constructor(name: SiteName, box: DemoCluster) {
    this.name = name;
    this.box = box;
  }

  /** In this process: a command of its own for each look would load the machine. */
  async #ask(command: string, ...args: string[]): Promise<string> {
    const { out, err } = await runCli(
      [command, this.name, ...args, '--data', this.box.data],
      process.env,
    );
    assert.notEqual(out, '', err);
    return out;
  }

  async status(): Promise<NonNullable<MysqlCluster['status']>> {
    return JSON.parse(await this.#ask('status', '-o', 'json')).status;
  }

  async credentials(): Promise<Credentials> {
    return await this.box.login(this.name);
  }

  async until(what: string, holds: (status: Awaited<ReturnType<Site['status']>>) => unknown) {
    const endMs = performance.now() + 90_000;
    for (;;) {
      const status = await this.status();
      if (holds(status)) return status;
      assert.ok(performance.now() < endMs, `${this.name}: ${what}\n${JSON.stringify(status)}`);
      await sleep(500);
    }
  }

  /** Points the relay at the members, whose addresses change when they are created again. */
  async aimRelay(): Promise<void> {
    const { members = [] } = await this.until('its members have addresses', (status) =>
      status.members?.every(({ local }) => local?.mysqlAddress),
    );
    this.relay.hosts = members.map(({ local }) => local!.mysqlAddress!.split(':')[0]!);
  }

  /** A status that still names a killed process is out of date. */
  async whole() {
    return await this.until('all members are ready', ({ members = [], replicas }) => {
      const ready = members
        .filter(({ state }) => state === 'primary' || state === 'following')
        .filter(({ local }) => isRunning(local?.agentPid) && isRunning(local?.mysqldPid));
      return ready.length === replicas;
    });
  }
}

export class TwoSites {
  active: Site;
  standby: Site;
  readonly #boxes: readonly DemoCluster[];

  /** @param areApart each site has a data folder, an API server and a controller of its own */
  constructor(areApart: boolean, env: NodeJS.ProcessEnv = {}, profile: ProfileOptions = {}) {
    this.#boxes = Array.from({ length: areApart ? 2 : 1 }, () => new DemoCluster(env, profile));
    this.active = new Site('east', this.#boxes[0]!);
    this.standby = new Site('west', this.#boxes.at(-1)!);
  }

  async start(replicas: Readonly<Record<SiteName, number>>, spec: object = {}): Promise<void> {
    const { active: east, standby: west } = this;
    const manifest = (self: SiteName, peer: SiteName, address?: string) =>
      JSON.stringify({
        apiVersion: 'radondb.com/v1',
        kind: 'MysqlCluster',
        metadata: { name: self },
        spec: {
          ...spec,
          replicas: replicas[self],
          sites: {
            self,
            peer: { name: peer, address },
            secretName: `${self}-link`,
            active: 'east',
            term: 1,
          },
        },
      });
    const up = async ({ box }: Site, ...manifests: string[]) => {
      const file = join(box.folder, 'sites.yaml');
      writeFileSync(file, manifests.join('\n---\n'));
      await box.ok('up', '--detach', '-f', file, '--timeout', '150s');
    };
    const pair = (...args: string[]) => this.#site(east, 'pair', '--timeout', '150s', ...args);
    if (east.box === west.box) {
      const west7443 = manifest('west', 'east', `east-link:${LINK_PORT}`);
      await up(east, manifest('east', 'west', `west-link:${LINK_PORT}`), west7443);
    } else {
      // West is not Ready before it has been paired.
      await up(east, manifest('east', 'west'));
      const isThere = async () => (await west.box.run('status', 'west')).out.includes('west-0');
      await Promise.all([
        up(west, manifest('west', 'east')),
        west.box.eventually('west is declared', isThere).then(() => pair()),
      ]);
    }
    for (const site of [east, west]) {
      await site.whole();
      await site.aimRelay();
    }
    await pair('--address', await east.relay.listen(), '--peer-address', await west.relay.listen());
  }

  async #site(site: Site, command: string, ...args: string[]): Promise<string> {
    const other = site === this.active ? this.standby : this.active;
    const peer = site.box === other.box ? [] : ['--peer-data', other.box.data];
    return await site.box.ok('site', command, site.name, ...peer, ...args);
  }

  async switch(): Promise<void> {
    await this.#site(this.active, 'switch', '--to', this.standby.name, '--timeout', '90s');
    [this.active, this.standby] = [this.standby, this.active];
  }

  async promote(): Promise<void> {
    const { box, name } = this.standby;
    await box.ok('site', 'promote', name, '--accept-data-loss', '--timeout', '60s');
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
    await this.active.box.eventually('both sites have the same transactions', async () => {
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
    for (const [index, box] of this.#boxes.entries()) {
      for (const log of kept ? globSync('**/*.log', { cwd: box.data }) : [])
        cpSync(join(box.data, log), join(kept!, String(index), log));
      await box.close();
    }
  }
}
