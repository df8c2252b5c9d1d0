/** The interfaces between a member (`member/`) and its link to the other site (`links/`). */
import type {
  ArchiveLoss,
  SiteAnswer,
  SiteRequest,
  SiteStatus,
  SiteToken,
  SiteWriter,
  TunnelTarget,
} from '@radondb/api/agent-protocol';
import type { Promotion } from './core/site-step.ts';
import type { CloneProgress, MysqldSql, ReplicaAccount, ReplicationSource } from './ports.ts';

export type { TunnelTarget };

/** Identifies the active site's primary in one epoch. */
export type WriterId = Pick<SiteWriter, 'clusterId' | 'term' | 'epoch'>;

/** The applier of the default replication channel. */
export type Applier = Pick<MysqldSql, 'observe' | 'stopApplier' | 'startApplier'>;

export interface SeedOrder {
  readonly writer: SiteWriter;
  readonly series: string;
  readonly folder: string;
  /** The transactions of that history which the member has. An older backup would lose them. */
  readonly held: string;
}

export interface SiteDonor {
  readonly name: string;
  readonly source: ReplicationSource;
}

export interface SiteSeeds {
  /** Unpacks a backup of the writer's history. False without a shared store. @throws otherwise */
  download(
    order: SeedOrder,
    onProgress: (progress: CloneProgress) => void,
    signal: AbortSignal,
  ): Promise<boolean>;
  /** A tunnel to a replica of the other site, which no promise closes. Null if it offers none. */
  openDonor(signal: AbortSignal): Promise<SiteDonor | null>;
  /** The replicas of the other site whose rows may be wrong. */
  distrusted(signal: AbortSignal): Promise<readonly string[]>;
}

/** What a member needs from the link. The link makes no decision about roles or terms. */
export interface SiteLink {
  /**
   * Sends a control request to any member of the other site. After a failure, the next call uses a
   * new connection, so that it can reach another member. Calls may overlap.
   * @throws when the other site does not answer in time, or cannot be authenticated
   */
  ask(
    request: SiteRequest,
    options: { readonly timeoutMs: number; readonly signal: AbortSignal },
  ): Promise<SiteAnswer>;
  /**
   * Returns the local address at which mysqld replicates or clones from `writer` and from nobody
   * else (D3), with the link account. It does not wait for the other site. `caFile` is empty, which
   * means TLS without a check of the certificate: the tunnel has authenticated the peer.
   * @throws while the link Secret is missing
   */
  openTunnel(writer: WriterId): Promise<ReplicationSource>;
  /** Closes the tunnel's connections and refuses new ones, so that a receiver stops at once. */
  closeTunnel(): void;
  /** The link account's password, the same on both sites; null while the Secret is missing. */
  password(): string | null;
  /** Signs a token for `status.sites.token`; null while the Secret is missing. */
  sealToken(token: SiteToken): string | null;
  /** Null if the text is malformed or its signature is wrong. */
  openToken(text: string): SiteToken | null;
  /**
   * Applies archived binlogs that belong to the history of `writer`, and no others (D3). The lead
   * calls it with its receiver stopped. It leaves no replication channel behind when it settles.
   * @param applier is stopped during the replay
   * @returns whether it applied anything
   */
  applyArchive?(writer: SiteWriter, signal: AbortSignal, applier: Applier): Promise<boolean>;
  /** A later primary of the active site that the last `applyArchive(after)` found in the archive. */
  archivedWriter?(after: SiteWriter): SiteWriter | null;
  /** Whether a recent `applyArchive` gave up on the store, which has not answered since. */
  isArchiveSilent?(): boolean;
  readonly seeds?: SiteSeeds;
  /** Whether the other site is cloning this member, other than through the hold-back queue. */
  isDonor?(): boolean;
  /** A forced promotion of the other site that this member has found in the backup store. */
  promotion?(): Promotion | null;
  /** What an `applyArchive` that began after this monotonic time found. Undefined without backups. */
  archiveSince?(sinceMs: number): ArchiveLoss | undefined;
}

/** Where a tunnel from the other site ends. */
export type TunnelEnd =
  | { readonly kind: 'refuse'; readonly why: string }
  | { readonly kind: 'forward'; readonly member: string }
  /** For a clone of this member. The standby checks the copy before it uses it (D2). */
  | { readonly kind: 'donor' }
  | {
      readonly kind: 'writer';
      /** Aborts when the epoch or the term ends. */
      readonly signal: AbortSignal;
      /** Acknowledgements that commits wait for now. At zero, semi-sync is off on purpose. */
      waitsFor(): number;
      /** `Rpl_semi_sync_source_no_tx` may not exceed this while commits wait (fact 7). */
      unacknowledgedBefore(): number;
    };

/** What the link needs from its member. */
export interface SiteHost {
  /** Answers a control request. @throws when this member has no raft majority */
  answer(request: SiteRequest, signal: AbortSignal): Promise<SiteAnswer>;
  /** On the primary itself, this also creates the link account. */
  tunnelEnd(target: TunnelTarget): Promise<TunnelEnd>;
  /** The last status of the other site. Every member asks for it twice a second. */
  peer(): PeerSiteStatus | null;
}

export interface PeerSiteStatus {
  readonly status: SiteStatus;
  readonly ageMs: number;
}

/** The user that the other site replicates and clones with. */
export function linkUser(replication: Pick<ReplicaAccount, 'user'>): string {
  return `${replication.user}_link`;
}
