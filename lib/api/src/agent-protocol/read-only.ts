import { type Static, Type } from 'typebox';
import { flag, type Infer, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/** `POST /v1/read-only`: records `spec.readOnly` in the cluster log. */
const requestSchema = Type.Object({ readOnly: flag });
export type ReadOnlyRequest = Infer<typeof requestSchema>;

export const parseReadOnlyRequest = parserOf('ReadOnlyRequest', requestSchema);

export const readOnlyReportSchema = Type.Object({
  /** The cluster log says read-only, and no client can commit a write here. */
  isEnforced: flag,
  /** What could still write. */
  obstacle: Type.Optional(text),
});

export type ReadOnlyReport = Readonly<Static<typeof readOnlyReportSchema>>;
