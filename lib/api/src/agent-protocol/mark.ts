import { Type } from 'typebox';
import { count, type Infer, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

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

export const parseMarkRequest = parserOf('MarkRequest', requestSchema);
export const parseMarkAnswer = parserOf('MarkAnswer', answerSchema);
