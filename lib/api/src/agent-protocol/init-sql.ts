import { type Static, Type } from 'typebox';

/** The progress of `spec.initSql` on the primary. */
export const initSqlReportSchema = Type.Object({
  state: Type.Enum(['running', 'done', 'skipped', 'failed'], { type: 'string' }),
  message: Type.String(),
});

export type InitSqlReport = Static<typeof initSqlReportSchema>;
