/** The messages between the agent and the process of the binlog endpoint. */
import type { BinlogConsumerReport } from '@radondb/api/agent-protocol';
import type { StoreSettings } from '@radondb/api/backup';
import type { AgentConfig, ListenAddress } from '../../config/agent-config.ts';
import type { StreamProgress } from '../../ha/core/binlog-consumers.ts';

/** The process parses untrusted input, so it does not get the agent's own password. */
export interface EndpointInput {
  readonly listen: ListenAddress;
  /** The clients' port of this member's mysqld. */
  readonly mysqld: ListenAddress;
  readonly serverId: number;
  readonly tls: AgentConfig['tls'];
  /** Reads the binlog for consumers, on this member and on the others. */
  readonly account: { readonly user: string; readonly password: string };
  /** Null unless the cluster has an archive that is not encrypted. */
  readonly archive: ArchiveLocation | null;
}

export interface ArchiveLocation {
  readonly store: StoreSettings;
  readonly timeline: string;
  /** A folder for downloads. */
  readonly temporary: string;
  readonly reservedPercent?: number | undefined;
}

export interface EntitledAccount {
  readonly user: string;
  readonly host: string;
}

/** Another member, according to its last health report. */
export interface OtherMember {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** Empty if it is not known. */
  readonly executed: string;
  readonly purged: string;
  /** It replicates from this primary now, so its binlog has the same transactions. */
  readonly isFollowing: boolean;
}

/** The agent sends it twice a second. */
export interface Situation {
  readonly kind: 'situation';
  readonly accounts: readonly EntitledAccount[];
  readonly members: readonly OtherMember[];
  readonly purged: string;
  /** The value of `tls_version`. */
  readonly tlsVersions: string;
  readonly consumers: readonly Pick<BinlogConsumerReport, 'user' | 'retainedAfter'>[];
}

export type ToEndpoint =
  | Situation
  /** Answers `read-watermark`. Null if the member cannot confirm any transaction now. */
  | { readonly kind: 'watermark'; readonly gtids: string | null };

export type FromEndpoint =
  | { readonly kind: 'listening' }
  | { readonly kind: 'read-watermark' }
  | { readonly kind: 'progress'; readonly stream: StreamProgress }
  | {
      readonly kind: 'refused';
      readonly user: string;
      readonly address: string;
      /** Absent if the login was refused. */
      readonly serverId?: number;
      readonly error: string;
    };
