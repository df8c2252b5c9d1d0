/**
 * Decides which settings mysqld starts with. Settings that it has not run with are validated and
 * then tried. If mysqld rejects them, it starts with the last good ones and the rejection is
 * reported. Unchanged settings cost nothing.
 */
import { type Config, configText, readVariableName } from '@radondb/api/my-cnf';
import { IN_USE, MysqldStartError } from '@radondb/mysql/server';
import type { StartGuard } from '../mysqld/process/start-guard.ts';
import type { LastGood } from './last-good.ts';

export interface CheckedConfigDeps {
  readonly version: string;
  /** The settings in my.cnf at this moment. */
  readonly wanted: Config;
  readonly lastGood: LastGood | null;
  /** Replaces my.cnf. */
  readonly write: (config: Config) => Promise<void>;
  readonly save: (lastGood: LastGood) => Promise<void>;
  /** Asks mysqld about my.cnf. Resolves to its objection, or null. */
  readonly validate: () => Promise<string | null>;
  readonly log: { warn(fields: object, message: string): void };
}

export class CheckedConfig implements StartGuard {
  /** What the spec asks for. The next start tries it. */
  wanted: Config;
  readonly #deps: CheckedConfigDeps;
  #written: Config;
  #lastGood: LastGood | null;
  #rejected: { readonly config: Config; readonly why: string } | null = null;
  #isStarting = false;
  #wasKilled = false;

  constructor(deps: CheckedConfigDeps) {
    this.#deps = deps;
    this.wanted = deps.wanted;
    this.#written = deps.wanted;
    this.#lastGood = deps.lastGood;
  }

  /** What mysqld runs with while it is up. */
  get running(): Config {
    return this.#lastGood?.config ?? this.#written;
  }

  get isStarting(): boolean {
    return this.#isStarting;
  }

  /** MySQL's objection to the wanted settings; null when there is none. */
  get rejection(): string | null {
    const rejected = this.#rejected;
    return rejected !== null && isSameConfig(rejected.config, this.wanted) ? rejected.why : null;
  }

  reject(config: Config, why: string): void {
    if (this.#rejected?.config === config) return;
    this.#rejected = { config, why };
    this.#deps.log.warn({ why }, 'mysqld rejected the new settings; keeping the last working ones');
  }

  /** mysqld runs with these settings. A full disk must not fail a server that runs. */
  async accept(config: Config): Promise<void> {
    if (this.#isProven(config)) return;
    this.#lastGood = { version: this.#deps.version, config };
    try {
      await this.#deps.save(this.#lastGood);
      await this.#use(config);
    } catch (error) {
      this.#deps.log.warn({ error: String(error) }, 'cannot save the settings that are in use');
    }
  }

  async start(work: () => Promise<void>): Promise<void> {
    this.#isStarting = true;
    try {
      await this.run(work);
      await this.accept(this.#written);
    } finally {
      this.#isStarting = false;
    }
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    const { wanted } = this;
    const lastGood = this.#lastGood;
    if (lastGood === null || this.#isProven(wanted)) {
      await this.#use(wanted);
      return await work();
    }
    if (![this.#deps.version, ''].includes(lastGood.version)) return await this.#inNewSeries(work);
    let why = this.rejection;
    if (why === null) {
      await this.#use(wanted);
      if (isSameConfig(wanted, lastGood.config)) return await work();
      why = await this.#deps.validate();
    }
    if (why === null) {
      try {
        return await work();
      } catch (error) {
        why = this.#objection(error);
        if (why === null) throw error;
      }
    }
    const result = await this.#fallBack(lastGood.config, why, work);
    // Only now are the settings known to be the cause.
    this.reject(wanted, why);
    return result;
  }

  /**
   * mysqld upgrades the data before it reads all settings, so they are validated first. Those of
   * another series are no fallback.
   */
  async #inNewSeries<T>(work: () => Promise<T>): Promise<T> {
    await this.#use(this.wanted);
    const why = await this.#deps.validate();
    if (why === null) return await work();
    const what = `MySQL ${this.#deps.version} rejects the settings`;
    throw new MysqldStartError(what, 'Correct spec.mysql.config.', why.split('\n'));
  }

  async #fallBack<T>(config: Config, why: string, work: () => Promise<T>): Promise<T> {
    try {
      await this.#use(config);
      return await work();
    } catch (error) {
      if (error instanceof Error) error.message += `\n  With the new settings: ${why}`;
      throw error;
    }
  }

  /** Null when the failure says nothing about the settings. */
  #objection(error: unknown): string | null {
    const failure = error instanceof Error && error.cause !== undefined ? error.cause : error;
    if (!(failure instanceof MysqldStartError) || IN_USE.has(failure.hint)) return null;
    const [what = ''] = failure.message.split('\n');
    if (!what.includes('SIGKILL')) return failure.logTail.join('\n') || what;
    // One kill may have any cause. Repeated kills suggest that the settings need too much memory.
    const wasKilled = this.#wasKilled;
    this.#wasKilled = true;
    return wasKilled ? what : null;
  }

  #isProven(config: Config): boolean {
    const lastGood = this.#lastGood;
    return lastGood?.version === this.#deps.version && isSameConfig(lastGood.config, config);
  }

  async #use(config: Config): Promise<void> {
    if (isSameConfig(config, this.#written)) return;
    await this.#deps.write(config);
    this.#written = config;
  }
}

/** Ignores order, the spelling of names, and whether a number is quoted. */
export function isSameConfig(one: Config, other: Config): boolean {
  const lines = (config: Config): string =>
    Object.entries(config)
      .map(([name, value]) => `${readVariableName(name).modern}=${configText(value)}`)
      .toSorted()
      .join('\n');
  return lines(one) === lines(other);
}
