import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { count, flag, orNull, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

/**
 * `spec.sites` as the agents get it. It is a request, and it can be stale after a restart: the
 * cluster log decides which site is active.
 */
export interface SiteSettings {
  readonly self: string;
  /** `address` is HOST:PORT, and absent until the user has set it. */
  readonly peer: { readonly name: string; readonly address?: string };
  readonly active: string;
  readonly term: number;
  readonly token?: string;
  /** `force.term` and `discard.term`. Each applies only while it equals `term`. */
  readonly forceTerm?: number;
  readonly discardTerm?: number;
  /** `spec.tls.extraNames`, which the other site compares with its own. */
  readonly extraNames?: readonly string[];
  /** Absent: a standby serves reads however old its data is. */
  readonly refusesStaleReads?: boolean;
  /** Absent: a new cluster may become active in term 1 without an answer from the other site. */
  readonly waitForPeer?: boolean;
}

/** `POST /v1/sites`. Null: the cluster has no `spec.sites`. */
export interface SitesRequest {
  readonly sites: SiteSettings | null;
}

export const siteSettingsSchema = Type.Object({
  self: text,
  peer: Type.Object({ name: text, address: Type.Optional(text) }),
  active: text,
  term: count,
  token: Type.Optional(text),
  forceTerm: Type.Optional(count),
  discardTerm: Type.Optional(count),
  extraNames: Type.Optional(Type.Array(text)),
  refusesStaleReads: Type.Optional(flag),
  waitForPeer: Type.Optional(flag),
});

/** @throws ProtocolError listing everything that is wrong. */
export const parseSitesRequest: (value: unknown) => SitesRequest = makeParser(
  Type.Object({ sites: orNull(siteSettingsSchema) }),
  refusing('SitesRequest'),
);
