import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { count, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

/**
 * An amnesiac voter asks the primary to write a marker transaction. Once the voter has received it,
 * it has every acknowledged write again (I8).
 */
export interface MarkRequest {
  readonly epoch: number;
}

export interface MarkAnswer {
  /** The GTID of the marker transaction, which has been acknowledged. */
  readonly gtid: string;
}

/** @throws ProtocolError listing everything that is wrong. */
export const parseMarkRequest: (value: unknown) => MarkRequest = makeParser(
  Type.Object({ epoch: count }),
  refusing('MarkRequest'),
);

/** @throws ProtocolError listing everything that is wrong. */
export const parseMarkAnswer: (value: unknown) => MarkAnswer = makeParser(
  Type.Object({ gtid: text }),
  refusing('MarkAnswer'),
);
