import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { flag, type Infer } from './parts.ts';
import { refusing } from './protocol-error.ts';

/**
 * `POST /v1/fence`: blocks or allows client connections to a replica. It survives agent restarts.
 */
const requestSchema = Type.Object({ fenced: flag });
export type FenceRequest = Infer<typeof requestSchema>;

/** @throws ProtocolError listing everything that is wrong. */
export const parseFenceRequest: (value: unknown) => FenceRequest = makeParser(
  requestSchema,
  refusing('FenceRequest'),
);
