import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { orNull, text, type Infer } from './parts.ts';
import { refusing } from './protocol-error.ts';

export { RELAY_PORT } from '../proxy.ts';

const answerSchema = Type.Object({
  /** The hosts of accounts, other than `%`, that admit the caller's address. Null: not read yet. */
  patterns: orNull(Type.Array(text)),
});
export type HostPatternsAnswer = Infer<typeof answerSchema>;

/** @throws ProtocolError listing everything that is wrong. */
export const parseHostPatternsAnswer: (value: unknown) => HostPatternsAnswer = makeParser(
  answerSchema,
  refusing('HostPatternsAnswer'),
);
