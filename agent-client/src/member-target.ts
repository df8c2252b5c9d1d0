/** PEM texts: whom to trust, and who we are to this cluster. */
export interface OperatorIdentity {
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}

/** A member and where it can be reached: its pod's address, which needs no DNS. */
export interface MemberTarget {
  /** Pod name: its certificate has to say `member/<name>`. */
  readonly member: string;
  /** `namespace/name` of its cluster. */
  readonly cluster: string;
  readonly host: string;
  /** Only where the agent's port is forwarded. */
  readonly port?: number;
  readonly identity: OperatorIdentity;
}
