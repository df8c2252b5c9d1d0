import type { SecretTexts } from '../../../certificates/certificates.ts';

/** Who has loaded what. Only members whose pod is on a node count. */
export interface TlsState {
  /** Empty while the Secret does not exist. */
  readonly authority: SecretTexts;
  /** Members that have not loaded the current certificates, or do not answer. */
  readonly behind: readonly string[];
  /** Members whose agent is too old to reload certificates or to apply `spec.tls`. */
  readonly unable: readonly string[];
  /** Those of `unable` that must be restarted, because their certificates have changed. */
  readonly outdated: readonly string[];
}
