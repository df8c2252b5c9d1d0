import { Type } from 'typebox';
import { flag, type Infer } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/**
 * `POST /v1/fence`: blocks or allows client connections to a replica. It survives agent restarts.
 */
const requestSchema = Type.Object({ fenced: flag });
export type FenceRequest = Infer<typeof requestSchema>;

export const parseFenceRequest = parserOf('FenceRequest', requestSchema);
