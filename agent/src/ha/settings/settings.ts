/** The settings that the agent and mysqld of a pod apply without a restart. */

import { EventEmitter, once } from 'node:events';
import { type ClusterConfig, checkConfig, type Finding } from '@radondb/api';
import {
  type ConfigureRequest,
  HA_SETTING_NAMES,
  type HaSettings,
  haSettingsIn,
  type LoginReport,
  loginRefusalOf,
  type SiteSettings,
} from '@radondb/api/agent-protocol';
import {
  type ComparedSettings,
  type Config,
  comparedSettings,
  DYNAMIC_VARIABLES,
  splitConfig,
} from '@radondb/api/my-cnf';
import { settingsRejected } from '@radondb/api/status';
import { MysqlStatementError } from '@radondb/mysql/client';
import { Turn } from '@radondb/runtime';
import type { AgentConfig } from '../../config/agent-config.ts';
import type { StartGuard } from '../mysqld/process/start-guard.ts';
import type { SettingChange } from '../ports.ts';
import { type CheckedConfig, isSameConfig } from './checked-config.ts';
import { reservedPercentOf } from './node-reserve.ts';
import { settingChanges } from './setting-changes.ts';

/** The settings cannot be applied now, or not at all; `details` says which. */
export class SettingsRefusedError extends Error {
  override readonly name = 'SettingsRefusedError';
  readonly code = 'REFUSED';
  readonly details: readonly string[];

  constructor(message: string, details: readonly string[] = []) {
    super(message);
    this.details = details;
  }
}

/** The part of `MysqldServer` that settings are applied to. */
export interface ConfiguredServer {
  readonly state: 'down' | 'starting' | 'up';
  readonly sql: { setGlobals(changes: readonly SettingChange[]): Promise<void> };
}

interface Logins {
  check(): Promise<LoginReport>;
}

export interface SettingsDeps {
  /** The configuration that the agent started with. */
  readonly cluster: ClusterConfig;
  readonly checked: CheckedConfig;
  /** Saves the configuration after mysqld has started with it. */
  readonly keep?: (cluster: ClusterConfig) => Promise<void>;
}

export class Settings {
  readonly #changes = new EventEmitter();
  #sites: SiteSettings | undefined;
  readonly #deps: SettingsDeps;
  /** The settings that need a restart. They keep the values that the agent started with. */
  readonly #restart: ClusterConfig['mysql']['config'];
  #revision: string;
  #ha: Partial<HaSettings>;
  readonly #turn = new Turn();

  #compared: { readonly of: Config; readonly value: ComparedSettings } | undefined;
  #isKept = false;
  /** New settings were applied to a server that had fallen back to older restart settings. */
  #isPartlyApplied = false;

  constructor(deps: SettingsDeps) {
    const { mysql, dynamicRevision } = deps.cluster;
    this.#deps = deps;
    this.#sites = deps.cluster.sites;
    this.#restart = splitConfig(mysql.config).restart;
    this.#revision = dynamicRevision;
    this.#ha = haSettingsIn(deps.cluster);
  }

  /** To be called whenever mysqld is seen to be up. */
  hasStarted(): void {
    if (this.#isKept) return;
    this.#isKept = true;
    // If this fails, a restarted container uses the newest configuration.
    this.#deps.keep?.(this.#deps.cluster).catch(() => {});
  }

  /** The latest `spec.sites` that this agent has been given. */
  get sites(): SiteSettings | undefined {
    return this.#sites;
  }

  set sites(sites: SiteSettings | undefined) {
    this.#sites = sites;
    this.#changes.emit('change');
  }

  async nextChange(signal: AbortSignal): Promise<void> {
    await once(this.#changes, 'change', { signal }).catch(() => {});
  }

  /** The agent's own current settings. */
  get ha(): Partial<HaSettings> {
    return this.#ha;
  }

  get compared(): ComparedSettings {
    const { wanted } = this.#deps.checked;
    const { version } = this.#deps.cluster.mysql;
    if (this.#compared?.of !== wanted)
      this.#compared = {
        of: wanted,
        value: comparedSettings(wanted, version, process.env['TZ'] || undefined),
      };
    return this.#compared.value;
  }

  /** Decides which settings mysqld starts with. */
  get guard(): StartGuard {
    return this.#deps.checked;
  }

  /**
   * What this agent was started with, as the controller names it. Empty, which makes the controller
   * restart the pod, when mysqld still runs with older settings although none is rejected any more.
   */
  get restartRevision(): string {
    const { checked, cluster } = this.#deps;
    const isOutdated = this.#isPartlyApplied && !isSameConfig(checked.running, checked.wanted);
    return isOutdated && checked.rejection === null ? '' : cluster.restartRevision;
  }

  /** The latest settings that mysqld has accepted or rejected, as the controller names them. */
  get revision(): string {
    return this.#revision;
  }

  get findings(): readonly Finding[] {
    const { rejection } = this.#deps.checked;
    return rejection === null ? [] : [settingsRejected(rejection)];
  }

  /**
   * A running server is asked first, and only what it accepts is kept for its next start. Repeating
   * a request is free.
   * @throws SettingsRefusedError, or MysqlUnreachableError: then it is to be asked again
   */
  apply(request: ConfigureRequest, server: ConfiguredServer, logins?: Logins): Promise<void> {
    return this.#turn.take(() => this.#apply(request, server, logins));
  }

  async #apply(
    request: ConfigureRequest,
    server: ConfiguredServer,
    logins: Logins | undefined,
  ): Promise<void> {
    const { revision, config } = request.online ?? request;
    const { ha } = request;
    if (revision === this.#revision) return;
    // Applied even if mysqld rejects its settings, because a failover may depend on these.
    if (ha !== undefined) this.#ha = ha;
    this.#changes.emit('change');
    const { checked, cluster } = this.#deps;
    const problems = [
      ...Object.keys(config)
        .filter((name) => !DYNAMIC_VARIABLES.has(name))
        .map((name) => `${name} needs a restart`),
      ...checkConfig(config, cluster.mysql.version).map(
        ({ field, message }) => `${field} ${message}`,
      ),
    ];
    if (problems.length > 0)
      throw new SettingsRefusedError('these settings cannot be applied', problems);
    const wanted = { ...this.#restart, ...config };
    if (!isSameConfig(wanted, checked.wanted)) {
      if (checked.isStarting) throw new SettingsRefusedError('mysqld is starting: try again');
      // A server that is down tries them at its next start.
      if (server.state === 'up') await this.#setGlobals(config, wanted, server, logins);
      else checked.wanted = wanted;
    }
    this.#revision = revision;
  }

  /** All or nothing. All members get these settings at once, so each undoes what locks logins out. */
  async #setGlobals(
    config: Config,
    wanted: Config,
    { sql }: ConfiguredServer,
    logins: Logins | undefined,
  ): Promise<void> {
    const { checked } = this.#deps;
    const { running } = checked;
    const { restart } = splitConfig(running);
    const next = { ...restart, ...config };
    const refusal = async (): Promise<string | null> =>
      loginRefusalOf({ logins: await logins?.check() });
    const wasRefusing = (await refusal()) !== null;
    let objection: string | null = null;
    try {
      await sql.setGlobals(settingChanges(running, next));
      const refused = await refusal();
      if (refused !== null && !wasRefusing) objection = `with these settings, mysqld ${refused}`;
    } catch (error) {
      if (!(error instanceof MysqlStatementError)) throw error;
      objection = error.message.replace(/^settings: /u, '');
    }
    if (objection !== null) {
      await sql.setGlobals(settingChanges(next, running));
      await logins?.check();
      checked.wanted = wanted;
      checked.reject(wanted, objection);
      return;
    }
    checked.wanted = wanted;
    this.#isPartlyApplied = !isSameConfig(restart, this.#restart);
    await checked.accept(next);
  }
}

/**
 * Adds getters for the live settings. It modifies `config`, because a copy would freeze `peers`.
 */
export function withSettings(config: AgentConfig, settings: Settings): AgentConfig {
  for (const name of HA_SETTING_NAMES)
    Object.defineProperty(config, name, { enumerable: true, get: () => settings.ha[name] });
  return Object.defineProperties(config, {
    comparedSettings: { get: () => settings.compared },
    reservedPercent: {
      enumerable: true,
      get: () => reservedPercentOf(config.nodeDisk, settings.ha.nodeReservePercent),
    },
    nextChange: { value: (signal: AbortSignal) => settings.nextChange(signal) },
    sites: { enumerable: true, get: () => settings.sites },
  });
}
