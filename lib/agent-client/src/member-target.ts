/** The cluster's CA, and the operator's client certificate and key, in PEM format. */
export interface OperatorIdentity {
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}

/** A member and its pod's IP address, which can be reached without DNS. */
export interface MemberTarget {
  /** The pod name. The certificate's common name must be `member/<name>`. */
  readonly member: string;
  /** `namespace/name` of its cluster. */
  readonly cluster: string;
  readonly host: string;
  /** Set only if the agent's port is forwarded. */
  readonly port?: number;
  readonly identity: OperatorIdentity;
}
