import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { refusing } from './protocol-error.ts';

/**
 * `POST /v1/rebuild`: replaces this member's data with a clone. Each ID runs only once, so the
 * request is safe to retry.
 */
export interface RebuildRequest {
  readonly id: string;
}

/** The ID prefix of the operations that repair the numbers of a new AUTO_INCREMENT column. */
export const NUMBERING_REPAIR = 'numbering/';

/** Such a rebuild clones the primary. The ID of an annotation cannot contain a slash. */
export function isNumberingRepair(id: string | null): boolean {
  return id?.startsWith(NUMBERING_REPAIR) === true;
}

/** @throws ProtocolError listing everything that is wrong. */
export const parseRebuildRequest: (value: unknown) => RebuildRequest = makeParser(
  Type.Object({ id: Type.String({ minLength: 1, maxLength: 63 }) }),
  refusing('RebuildRequest'),
);
