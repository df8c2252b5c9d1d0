/** The row comparison between the primary, or the lead of a standby, and the other members. */
import { type Static, Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { comparisonSchema } from './comparison.ts';
import { amount, amountOrNull, flag, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** A comparison stops when its request has not been repeated for this long. */
export const VERIFY_LEASE_MS = 300_000;

/** Stands for a whole site where a result names a member. No member's name has a space. */
export function siteLabel(site: string): string {
  return `site ${site}`;
}

export function isSiteLabel(name: string): boolean {
  return name.startsWith(siteLabel(''));
}

const verifyRequest = Type.Object({
  id: Type.String({ minLength: 1, maxLength: 63 }),
  loadPercent: Type.Integer({ minimum: 1, maximum: 100 }),
  /** Compares the lead of a standby with the active site. Needs `verify-site-v1`. */
  site: Type.Optional(flag),
  /** From an earlier report on this comparison, by any member. An earlier agent ignores it. */
  checkpoint: Type.Optional(text),
});

/** It has either a comparison or an error. */
const memberResult = Type.Object({
  member: text,
  comparison: Type.Optional(comparisonSchema),
  error: Type.Optional(text),
});

const verifyRun = Type.Object({
  id: text,
  finishedAtMs: amount,
  /** The tables that had gained a primary key. Absent: everything was compared. */
  only: Type.Optional(Type.Array(text)),
  /** The active site, if this site was compared with it. Both are named by `siteLabel`. */
  activeSite: Type.Optional(text),
  members: Type.Array(memberResult),
});

export const verifyReportSchema = Type.Object({
  running: Type.Optional(
    Type.Object({
      id: text,
      /** The members that are being compared, separated by commas. */
      member: text,
      percent: amount,
      secondsLeft: amountOrNull,
      requestedAgoMs: amount,
      checkpoint: Type.Optional(text),
    }),
  ),
  /** The latest comparisons that this agent has finished, oldest first. */
  finished: Type.Array(verifyRun),
  /** The latest tables that the primary has found to be gone, and when; unix milliseconds. */
  dropped: Type.Optional(Type.Array(Type.Object({ name: text, atMs: amount }))),
  /**
   * The tables whose rows were found to differ after this primary had given them an AUTO_INCREMENT
   * column in its current epoch, and when the last one was found.
   */
  numbering: Type.Optional(
    Type.Object({ epoch: amount, foundAtMs: amount, tables: Type.Array(text) }),
  ),
});

export type VerifyRequest = Static<typeof verifyRequest>;
export type MemberResult = Static<typeof memberResult>;
export type VerifyRun = Static<typeof verifyRun>;
export type VerifyReport = Static<typeof verifyReportSchema>;

export const parseVerifyRequest = makeParser(verifyRequest, refusing('VerifyRequest'));
