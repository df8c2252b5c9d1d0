/**
 * The PEM files of one process, read again when they change (cert-manager and the controller rotate
 * them).
 */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { createSecureContext } from 'node:tls';
import { type EventLog, Turn } from '@radondb/runtime';

export interface TlsFilePaths {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** Contents for node:tls. */
export interface TlsMaterial {
  readonly ca: Buffer;
  readonly cert: Buffer;
  readonly key: Buffer;
}

export interface TlsFilesOptions {
  readonly log?: EventLog | undefined;
  /** The polling interval. fs.watch misses updates of a mounted Secret, which swap symlinks. */
  readonly pollMs?: number | undefined;
}

/** Paths, or files that the process already watches. The recipient closes them when it stops. */
export type TlsSource = TlsFilePaths | TlsFiles;

export function openTlsFiles(source: TlsSource, options: TlsFilesOptions): TlsFiles {
  return source instanceof TlsFiles ? source : new TlsFiles(source, options);
}

export class TlsFiles {
  readonly #paths: TlsFilePaths;
  readonly #log: EventLog | undefined;
  readonly #timer: NodeJS.Timeout;
  readonly #listeners = new Set<(material: TlsMaterial) => void>();
  readonly #reloads = new Turn();
  #material: TlsMaterial;
  #lastFingerprint = '';
  #lastWarning = '';

  /**
   * Reads the files synchronously, so use it only at startup.
   * @throws if a file is missing, or the certificate and key do not match
   */
  constructor(paths: TlsFilePaths, options: TlsFilesOptions = {}) {
    this.#paths = paths;
    this.#log = options.log;
    this.#material = check({
      ca: readFileSync(paths.caFile),
      cert: readFileSync(paths.certFile),
      key: readFileSync(paths.keyFile),
    });
    this.#timer = setInterval(() => void this.refresh(), options.pollMs ?? 5_000);
    this.#timer.unref();
  }

  current(): TlsMaterial {
    return this.#material;
  }

  onChange(listener: (material: TlsMaterial) => void): void {
    this.#listeners.add(listener);
  }

  /**
   * Reloads the files if they have changed. Unreadable or mismatched files are logged once and
   * retried at the next poll. A call waits for any reload in progress and then checks again,
   * because that reload may have read older files.
   * @returns whether the current files are in use
   */
  async refresh(): Promise<boolean> {
    return await this.#reloads.take(() => this.#reload());
  }

  async #reload(): Promise<boolean> {
    try {
      const fingerprint = await this.#fingerprint();
      if (fingerprint === this.#lastFingerprint) return true;
      const [ca, cert, key] = await Promise.all([
        readFile(this.#paths.caFile),
        readFile(this.#paths.certFile),
        readFile(this.#paths.keyFile),
      ]);
      const next = check({ ca, cert, key });
      if (isEarly(next) && !isEarly(this.#material))
        throw new Error('the new certificate is not valid yet; check the clocks');
      this.#lastFingerprint = fingerprint;
      this.#lastWarning = '';
      if (same(next, this.#material)) return true;
      this.#material = next;
      this.#log?.info({ certFile: this.#paths.certFile }, 'TLS files were read again');
      for (const listener of this.#listeners) listener(next);
      return true;
    } catch (error) {
      const why = String(error);
      if (why !== this.#lastWarning) {
        this.#log?.warn({ why, certFile: this.#paths.certFile }, 'TLS files cannot be used yet');
      }
      this.#lastWarning = why;
      return false;
    }
  }

  close(): void {
    clearInterval(this.#timer);
    this.#listeners.clear();
  }

  async #fingerprint(): Promise<string> {
    const { caFile, certFile, keyFile } = this.#paths;
    const stats = await Promise.all([caFile, certFile, keyFile].map((file) => stat(file)));
    return stats.map(({ mtimeMs, size, ino }) => `${mtimeMs} ${size} ${ino}`).join('|');
  }
}

/** @throws if OpenSSL rejects the combination */
function check(material: TlsMaterial): TlsMaterial {
  createSecureContext(material);
  return material;
}

/** Peers would refuse it. The clock of its issuer was ahead, or ours is behind. */
function isEarly({ cert }: TlsMaterial): boolean {
  return Date.now() < new X509Certificate(cert).validFromDate.getTime();
}

function same(a: TlsMaterial, b: TlsMaterial): boolean {
  return a.ca.equals(b.ca) && a.cert.equals(b.cert) && a.key.equals(b.key);
}
