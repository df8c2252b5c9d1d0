import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { count, text, type Infer } from './parts.ts';
import { refusing } from './protocol-error.ts';

/**
 * An amnesiac voter asks the primary to write a marker transaction. Once the voter has received it,
 * it has every acknowledged write again (I8).
 */
const requestSchema = Type.Object({ epoch: count });
export type MarkRequest = Infer<typeof requestSchema>;

const answerSchema = Type.Object({
  /** The GTID of the marker transaction, which has been acknowledged. */
  gtid: text,
});
export type MarkAnswer = Infer<typeof answerSchema>;

/** @throws ProtocolError listing everything that is wrong. */
export const parseMarkRequest: (value: unknown) => MarkRequest = makeParser(
  requestSchema,
  refusing('MarkRequest'),
);

/** @throws ProtocolError listing everything that is wrong. */
export const parseMarkAnswer: (value: unknown) => MarkAnswer = makeParser(
  answerSchema,
  refusing('MarkAnswer'),
);
