import { Type } from 'typebox';
import { count, flag, type Infer, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/** A starting agent sends the stamp that it found on its volume, or 0. */
const stampRequestSchema = Type.Object({ clusterId: text, stamp: count });
export type StampRequest = Infer<typeof stampRequestSchema>;

const stampAnswerSchema = Type.Object({
  /** The last stamp that the caller has reported to this member, or 0. */
  stamp: count,
  /** This process received that report itself, so the stamp cannot have gone back with a volume. */
  isFirstHand: flag,
  /** The answering member has learned that its own volume went back. */
  wentBack: flag,
  /** The caller's stamp is outdated, and a raft majority has just answered without the caller. */
  hasMajority: flag,
  voters: Type.Array(text),
});
export type StampAnswer = Infer<typeof stampAnswerSchema>;

export const parseStampRequest = parserOf('StampRequest', stampRequestSchema);
export const parseStampAnswer = parserOf('StampAnswer', stampAnswerSchema);
