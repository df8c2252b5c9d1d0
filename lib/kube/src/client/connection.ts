/** The address of an API server and the credentials for it. */
import type { Agent as HttpAgent } from 'node:http';
import type { checkServerIdentity } from 'node:tls';

export interface TlsMaterial {
  readonly ca?: string | Buffer;
  readonly cert?: string | Buffer;
  readonly key?: string | Buffer;
  readonly rejectUnauthorized?: boolean;
  readonly servername?: string;
  readonly checkServerIdentity?: typeof checkServerIdentity;
}

export interface Credentials {
  /** Authorization and impersonation. */
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly tls: TlsMaterial;
  /** For servers that are reached through a proxy only. */
  readonly proxyAgent?: HttpAgent;
}

export interface KubeConnection {
  /** `https://host:port`, optionally with a path prefix. */
  readonly server: URL;
  /** Whether a user may have to log in interactively. The login has no timeout. Default: false. */
  readonly isForPerson?: boolean;
  /** Returns the current credentials. Tokens and certificates can rotate at any time. */
  credentials(): Promise<Credentials>;
  /** Discards the cached credentials after the server has rejected them. */
  refresh(): void;
}
