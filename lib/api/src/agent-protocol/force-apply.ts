import { Type } from 'typebox';
import { type Infer, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/** Allows a replica, if it is elected, to apply its relay log in spite of row conflicts. */
const requestSchema = Type.Object({ id: Type.String({ minLength: 1, maxLength: 63 }) });
export type ForceApplyRequest = Infer<typeof requestSchema>;

export const forceApplyReportSchema = Type.Object({
  id: text,
  /** `allowed` lapses unless the member is elected; the request is then sent again. */
  state: Type.Enum(['allowed', 'applying', 'applied', 'failed']),
  /** Which transactions are concerned and where their relay log was saved, or why it failed. */
  detail: text,
});
export type ForceApplyReport = Infer<typeof forceApplyReportSchema>;

export const parseForceApplyRequest = parserOf('ForceApplyRequest', requestSchema);
