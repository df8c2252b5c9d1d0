/** How to reach a MySQL server. */
export interface ServerLogin {
  readonly host: string;
  readonly port: number;
  /** Replaces the host and the port. */
  readonly socketPath?: string;
  readonly user: string;
  readonly password: string;
  /** The modes are those of the mysql client. `ca` is PEM; without it, Node's roots apply. */
  readonly tls: {
    readonly mode: 'Disabled' | 'Required' | 'VerifyCA' | 'VerifyIdentity';
    readonly ca?: string | undefined;
  };
}
