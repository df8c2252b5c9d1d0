import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { orNull, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

export { RELAY_PORT } from '../proxy.ts';

export interface HostPatternsAnswer {
  /** The hosts of accounts, other than `%`, that admit the caller's address. Null: not read yet. */
  readonly patterns: readonly string[] | null;
}

/** @throws ProtocolError listing everything that is wrong. */
export const parseHostPatternsAnswer: (value: unknown) => HostPatternsAnswer = makeParser(
  Type.Object({ patterns: orNull(Type.Array(text)) }),
  refusing('HostPatternsAnswer'),
);
