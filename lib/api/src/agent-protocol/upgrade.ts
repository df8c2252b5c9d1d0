/**
 * `POST /v1/upgrade/check`. A member of an older series looks for what the series `to` would break.
 * A member that already runs `to` opens every table.
 */
import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { count, flag, type Infer, orNull, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

export interface UpgradeCheckRequest {
  readonly to: string;
  /** Discards the result of an earlier check. */
  readonly fresh?: boolean;
}

export interface UpgradeCheck {
  /** Errors come first. */
  readonly findings: readonly UpgradeFinding[];
  /** The number of findings beyond the limit of the list. */
  readonly omitted: number;
}

export interface UpgradeCheckAnswer {
  /** Null while the check is running: ask again. */
  readonly check: UpgradeCheck | null;
}

/** @throws ProtocolError listing everything that is wrong. */
export const parseUpgradeCheckRequest: (value: unknown) => UpgradeCheckRequest = makeParser(
  Type.Object({
    to: Type.String({ pattern: '^\\d{1,3}\\.\\d{1,3}$' }),
    fresh: Type.Optional(flag),
  }),
  refusing('UpgradeCheckRequest'),
);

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

/** @throws ProtocolError listing everything that is wrong. */
export const parseUpgradeCheckAnswer: (value: unknown) => UpgradeCheckAnswer = makeParser(
  Type.Object({
    check: orNull(Type.Object({ findings: Type.Array(findingSchema), omitted: count })),
  }),
  refusing('UpgradeCheckAnswer'),
);
