import { Type } from 'typebox';
import { count, flag, type Infer, orNull, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/**
 * `spec.sites` as the agents get it. It is a request, and it can be stale after a restart: the
 * cluster log decides which site is active.
 */
export const siteSettingsSchema = Type.Object({
  self: text,
  /** `address` is HOST:PORT, and absent until the user has set it. */
  peer: Type.Object({ name: text, address: Type.Optional(text) }),
  active: text,
  term: count,
  token: Type.Optional(text),
  /** `force.term` and `discard.term`. Each applies only while it equals `term`. */
  forceTerm: Type.Optional(count),
  discardTerm: Type.Optional(count),
  /** `spec.tls.extraNames`, which the other site compares with its own. */
  extraNames: Type.Optional(Type.Array(text)),
  /** Absent: a standby serves reads however old its data is. */
  refusesStaleReads: Type.Optional(flag),
  /** Absent: a new cluster may become active in term 1 without an answer from the other site. */
  waitForPeer: Type.Optional(flag),
});
export type SiteSettings = Infer<typeof siteSettingsSchema>;

/** `POST /v1/sites`. Null: the cluster has no `spec.sites`. */
const requestSchema = Type.Object({ sites: orNull(siteSettingsSchema) });
export type SitesRequest = Infer<typeof requestSchema>;

export const parseSitesRequest = parserOf('SitesRequest', requestSchema);
