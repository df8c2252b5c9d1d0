import { Type } from 'typebox';
import { type Infer, orNull, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

export { RELAY_PORT } from '../proxy.ts';

const answerSchema = Type.Object({
  /** The hosts of accounts, other than `%`, that admit the caller's address. Null: not read yet. */
  patterns: orNull(Type.Array(text)),
});
export type HostPatternsAnswer = Infer<typeof answerSchema>;

export const parseHostPatternsAnswer = parserOf('HostPatternsAnswer', answerSchema);
