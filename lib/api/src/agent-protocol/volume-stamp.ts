import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { count, flag, type Infer, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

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

/** @throws ProtocolError listing everything that is wrong. */
export const parseStampRequest: (value: unknown) => StampRequest = makeParser(
  stampRequestSchema,
  refusing('StampRequest'),
);

/** @throws ProtocolError listing everything that is wrong. */
export const parseStampAnswer: (value: unknown) => StampAnswer = makeParser(
  stampAnswerSchema,
  refusing('StampAnswer'),
);
