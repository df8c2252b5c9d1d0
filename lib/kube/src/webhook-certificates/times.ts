/** How long certificates live and how long a rotation waits between its steps. Milliseconds. */
export interface CertificateTimes {
  readonly authorityLifetimeMs: number;
  readonly leafLifetimeMs: number;
  /** The fraction of its lifetime after which a certificate is renewed. */
  readonly renewAfter: number;
  /**
   * The delay between adding a new CA to all webhook configurations and serving its leaf, so that
   * every kube-apiserver can read the configurations.
   */
  readonly trustSettleMs: number;
  /**
   * How long the old CA stays trusted after the new leaf is in the Secret, so that every webhook
   * pod can load the leaf. The kubelet takes up to two minutes to update a mounted Secret.
   */
  readonly serveSettleMs: number;
}

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

export const DEFAULT_CERTIFICATE_TIMES: CertificateTimes = Object.freeze({
  authorityLifetimeMs: 10 * 365 * DAY_MS,
  leafLifetimeMs: 90 * DAY_MS,
  renewAfter: 2 / 3,
  trustSettleMs: MINUTE_MS,
  serveSettleMs: 10 * MINUTE_MS,
});

/** Certificates are backdated to tolerate clock skew between nodes. */
export const BACKDATED_MS = 5 * MINUTE_MS;
