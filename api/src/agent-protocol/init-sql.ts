import { type Static, Type } from 'typebox';

/** How far the primary has come with `spec.initSql`. */
export const initSqlReportSchema = Type.Object({
  state: Type.Enum(['running', 'done', 'skipped', 'failed'], { type: 'string' }),
  message: Type.String(),
});

export type InitSqlReport = Static<typeof initSqlReportSchema>;
