/** The messages of the link between two sites, and what a member reports about that link. */
import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { amountOrNull, count, flag, type Infer, orNull, text } from './parts.ts';
import { parserOf, refusing } from './protocol-error.ts';
import { siteTokenSchema } from './sites.ts';

/** Reasons of the condition SiteLinked. */
export const LINK_REASONS = Object.freeze({
  up: 'LinkUp',
  /** The pod has not been restarted since spec.sites was added. */
  notMounted: 'LinkNotMounted',
  secretMissing: 'LinkSecretMissing',
  secretInvalid: 'LinkSecretInvalid',
  addressMissing: 'PeerAddressMissing',
  unreachable: 'PeerUnreachable',
  /** The two link Secrets were not issued together. */
  keysDiffer: 'LinkKeysDiffer',
  wrongPeer: 'WrongPeer',
});

/** How far the standby's lead is behind the active site. */
export const siteLagSchema = Type.Object({ seconds: amountOrNull, transactions: count });
export type SiteLag = Infer<typeof siteLagSchema>;

const roleSchema = Type.Union([Type.Literal('active'), Type.Literal('standby'), Type.Null()]);

/** What the clients of a site rely on, and must also find at the other site. */
const profileSchema = Type.Object({
  /** The CAs that verify this site's mysqld, as PEM, without those of the other site. */
  ca: text,
  /** `spec.tls.extraNames` */
  extraNames: Type.Array(text),
  hasBackups: flag,
  /** The age public keys of its binlog archive, if that is encrypted. */
  recipients: Type.Optional(Type.Array(text)),
  /** `ComparedSettings.changed`. */
  settings: Type.Optional(Type.Record(Type.String(), text)),
});
export type SiteProfile = Infer<typeof profileSchema>;

/** What compressed tunnels have sent or received since the agent started. */
const bytesSchema = Type.Object({ uncompressed: count, compressed: count });
export type LinkBytes = Infer<typeof bytesSchema>;

/** `MemberReport.link`. */
export const linkReportSchema = Type.Object({
  /** Why the other site does not answer; null while the link is up. */
  problem: orNull(Type.Object({ reason: text, message: text })),
  /** What the other site last said about itself. */
  peer: orNull(Type.Object({ role: roleSchema, term: count, series: Type.Optional(text) })),
  /** Null whenever it is unknown, and always while the link is down. */
  lag: orNull(siteLagSchema),
  /** The two sites have different credentials for the application account. */
  credentialsDiffer: flag,
  /** Absent while the link is down. */
  peerProfile: Type.Optional(Type.Partial(profileSchema)),
  /** Only on a lead that has recently turned to the binlog archive. */
  archive: Type.Optional(Type.Object({ applied: flag, error: Type.Optional(text) })),
  /** Why this member could not decrypt the other site's binlog archive. */
  archiveKeyProblem: Type.Optional(text),
  bytes: Type.Optional(bytesSchema),
  /** The other site is cloning this member. */
  isDonor: Type.Optional(flag),
  settingsDiffer: Type.Optional(Type.Array(Type.Object({ name: text, here: text, there: text }))),
  /** On a lead: a transaction that it lacks, and whose transfer was interrupted repeatedly. */
  interrupted: Type.Optional(Type.Object({ gtid: text, bytes: count })),
});
export type LinkReport = Infer<typeof linkReportSchema>;

/** What the link itself tells the other site with each answer. */
const linkFactsSchema = Type.Object({
  /** A keyed digest of the application account. */
  credentials: text,
  /** Only a standby measures it. */
  lag: orNull(siteLagSchema),
  /** The cluster's namespace and name, which locate its archive. Null: it has no archive. */
  archive: orNull(Type.Object({ namespace: text, name: text })),
  /** `value` is left out if the request has named this digest. */
  profile: Type.Optional(Type.Object({ digest: text, value: Type.Optional(profileSchema) })),
});
export type LinkFacts = Infer<typeof linkFactsSchema>;

export const parseControlAnswer: (value: unknown) => { answer: unknown; facts: LinkFacts } =
  makeParser(
    Type.Object({
      answer: Type.Unknown(),
      facts: linkFactsSchema,
    }),
    refusing('ControlAnswer'),
  );

const tunnelTargetSchema = Type.Object({
  clusterId: text,
  term: count,
  epoch: count,
  /** The tunnel leads to this member, whatever the epoch is, and not to the primary. */
  donor: Type.Optional(text),
});
export type TunnelTarget = Infer<typeof tunnelTargetSchema>;

export const parseTunnelTarget = parserOf('TunnelTarget', tunnelTargetSchema);
export const parseRefusal = parserOf('LinkRefusal', Type.Object({ reason: text, message: text }));
export const parseSiteToken = parserOf('SiteToken', siteTokenSchema);
