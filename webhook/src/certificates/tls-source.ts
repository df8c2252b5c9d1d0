import type { KeyAndCertificate } from '@radondb/kube/x509';

/** Provides the current certificate, and notifies listeners when it changes. */
export class TlsHolder {
  readonly #listeners = new Set<(pair: KeyAndCertificate) => void>();
  #pair: KeyAndCertificate;

  constructor(pair: KeyAndCertificate) {
    this.#pair = pair;
  }

  current(): KeyAndCertificate {
    return this.#pair;
  }

  /** @returns a function that removes the listener */
  onChange(listener: (pair: KeyAndCertificate) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  replace(pair: KeyAndCertificate): void {
    this.#pair = pair;
    for (const listener of this.#listeners) listener(pair);
  }
}
