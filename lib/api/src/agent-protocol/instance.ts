import { Type } from 'typebox';
import { text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/** Names the calling agent process as `CLUSTER_ID/RANDOM`. */
export const INSTANCE_HEADER = 'radondb-instance';

export const parseInstanceAnswer = parserOf('InstanceAnswer', Type.Object({ instance: text }));
