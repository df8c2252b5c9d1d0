/** What two sites tell each other, and what a member reports. See docs/design/sites.md. */
import { Type } from 'typebox';
import {
  amount,
  amountOrNull,
  count,
  flag,
  type Infer,
  orNull,
  text,
  textOrNull,
} from './parts.ts';
import { parserOf } from './protocol-error.ts';

export type SiteRole = 'active' | 'standby';

/** The transactions that the promotion in `term` left behind at the former active site. */
export interface SiteLoss {
  readonly term: number;
  readonly gtids: string;
}

/** The transactions in the other site's binlog archive that a forced promotion has not applied. */
export interface ArchiveLoss {
  /** Null: the archive could not be listed. */
  readonly gtids: string | null;
  readonly error: string | null;
}

export type PromotionLoss = NonNullable<SiteReport['loss']>;

const roleSchema = Type.Enum(['active', 'standby']);

/**
 * The primary of the active site in one epoch. Its history is the GTID set `base` plus all
 * transactions of `uuid`. An empty `uuid` marks the final history of a site that is no longer
 * active.
 */
export const siteWriterSchema = Type.Object({
  clusterId: text,
  term: count,
  epoch: count,
  uuid: text,
  base: text,
});
export type SiteWriter = Infer<typeof siteWriterSchema>;

/** Proof that a site has stopped writing, and that `gtids` is all that it wrote (D5). */
export const siteTokenSchema = Type.Object({
  term: count,
  /** The cluster id of the site that may become active. */
  to: text,
  gtids: text,
});
export type SiteToken = Infer<typeof siteTokenSchema>;

/** What a site says about itself. */
const statusSchema = Type.Object({
  name: text,
  clusterId: text,
  /** Null before the cluster's bootstrap. */
  role: orNull(roleSchema),
  term: count,
  /** When an active site became active, in Unix milliseconds. It only breaks ties. */
  sinceMs: amount,
  /** The active site's open primary, or the primary that a standby follows. Otherwise null. */
  writer: orNull(siteWriterSchema),
  /** `gtid_executed` of its primary or lead, at most about a second old; null if unknown. */
  executed: textOrNull,
  /** It holds a complete copy of the data. */
  hasData: flag,
  /** What its `spec.sites` asks for. */
  wanted: orNull(Type.Object({ active: text, term: count })),
  token: orNull(siteTokenSchema),
  lost: orNull(Type.Object({ term: count, gtids: text })),
  /** The newest MySQL series that its primary or lead has run. Absent: unknown. */
  series: Type.Optional(text),
  /** The transactions that its cluster log has recorded as changing no data. */
  noOps: Type.Optional(text),
  /** All its members have reported `protected-accounts-v1`. */
  protectsAccounts: Type.Optional(flag),
  /** Absent if a member cannot enforce account policies, and false if one has not reported. */
  enforcesPolicies: Type.Optional(flag),
  /** All its running members log the statements of audited accounts. */
  auditsAccounts: Type.Optional(flag),
  /** Its primary has audited accounts, which a standby is about to receive. */
  hasAuditedAccounts: Type.Optional(flag),
  /** The settings that cannot change after the cluster's creation, in one spelling. */
  fixedSettings: Type.Optional(text),
});
export type SiteStatus = Infer<typeof statusSchema>;

/** The control request of the link. Any member of the other site can answer it. */
const requestSchema = Type.Object({
  /** Null while the sender has not read its own cluster log. */
  status: orNull(statusSchema),
  /** Delays the answer until a majority of the voters has executed `gtids`. */
  awaits: Type.Optional(Type.Object({ gtids: text, timeoutMs: amount })),
  wantsDonor: Type.Optional(flag),
});
export type SiteRequest = Infer<typeof requestSchema>;

const answerSchema = Type.Object({
  status: statusSchema,
  /** A majority has executed the set in `awaits`. */
  holds: flag,
  /** With `wantsDonor`: a replica that may be cloned, if there is one. */
  donor: Type.Optional(text),
  /** With `wantsDonor`: the replicas whose rows may be wrong. */
  distrusted: Type.Optional(Type.Array(text)),
});
export type SiteAnswer = Infer<typeof answerSchema>;

/** `MemberReport.site`. */
export const siteReportSchema = Type.Object({
  role: roleSchema,
  /** The other side is the source of a migration, and `MemberReport.migration` has the details. */
  migrates: Type.Optional(flag),
  /** The name of the site that is active, as far as the cluster log knows. */
  active: text,
  term: count,
  /** On a standby: the member that replicates from the other site, once it does. */
  lead: textOrNull,
  /** The signed token, until the other site has used it. */
  token: textOrNull,
  /** After a forced promotion of this site. A lower bound until `exact`. */
  loss: orNull(
    Type.Object({
      term: count,
      gtids: text,
      exact: flag,
      heardAtMs: amountOrNull,
      /** Absent without backups. */
      archive: Type.Optional(Type.Object({ gtids: textOrNull, error: textOrNull })),
    }),
  ),
  /** What this site holds and the active site lacks, and where this member saved its binlogs. */
  diverged: orNull(Type.Object({ gtids: text, evidence: textOrNull })),
});
export type SiteReport = Infer<typeof siteReportSchema>;

export const parseSiteRequest = parserOf('SiteRequest', requestSchema);
export const parseSiteAnswer = parserOf('SiteAnswer', answerSchema);
