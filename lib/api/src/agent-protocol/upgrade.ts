/**
 * `POST /v1/upgrade/check`. A member of an older series looks for what the series `to` would break.
 * A member that already runs `to` opens every table.
 */
import { Type } from 'typebox';
import { count, flag, type Infer, orNull, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

const requestSchema = Type.Object({
  to: Type.String({ pattern: '^\\d{1,3}\\.\\d{1,3}$' }),
  /** Discards the result of an earlier check. */
  fresh: Type.Optional(flag),
});
export type UpgradeCheckRequest = Infer<typeof requestSchema>;

const findingSchema = Type.Object({
  /** An error blocks the upgrade. */
  severity: Type.Enum(['error', 'warning']),
  /** CamelCase, stable. */
  reason: text,
  /** Such as ``column `shop`.`users`.`hash` ``. */
  object: text,
  problem: text,
  fix: text,
});
export type UpgradeFinding = Infer<typeof findingSchema>;

const checkSchema = Type.Object({
  /** Errors come first. */
  findings: Type.Array(findingSchema),
  /** The number of findings beyond the limit of the list. */
  omitted: count,
});
export type UpgradeCheck = Infer<typeof checkSchema>;

const answerSchema = Type.Object({
  /** Null while the check is running: ask again. */
  check: orNull(checkSchema),
});
export type UpgradeCheckAnswer = Infer<typeof answerSchema>;

export const parseUpgradeCheckRequest = parserOf('UpgradeCheckRequest', requestSchema);
export const parseUpgradeCheckAnswer = parserOf('UpgradeCheckAnswer', answerSchema);
