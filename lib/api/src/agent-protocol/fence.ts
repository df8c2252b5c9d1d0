import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { flag } from './parts.ts';
import { refusing } from './protocol-error.ts';

/**
 * `POST /v1/fence`: blocks or allows client connections to a replica. It survives agent restarts.
 */
export interface FenceRequest {
  readonly fenced: boolean;
}

/** @throws ProtocolError listing everything that is wrong. */
export const parseFenceRequest: (value: unknown) => FenceRequest = makeParser(
  Type.Object({ fenced: flag }),
  refusing('FenceRequest'),
);
