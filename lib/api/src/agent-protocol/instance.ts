import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { text } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** Names the calling agent process as `CLUSTER_ID/RANDOM`. */
export const INSTANCE_HEADER = 'radondb-instance';

/** @throws ProtocolError listing everything that is wrong. */
export const parseInstanceAnswer: (value: unknown) => { readonly instance: string } = makeParser(
  Type.Object({ instance: text }),
  refusing('InstanceAnswer'),
);
