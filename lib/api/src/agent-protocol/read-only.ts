import { type Static, Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { flag, text, type Infer } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** `POST /v1/read-only`: records `spec.readOnly` in the cluster log. */
const requestSchema = Type.Object({ readOnly: flag });
export type ReadOnlyRequest = Infer<typeof requestSchema>;

/** @throws ProtocolError listing everything that is wrong. */
export const parseReadOnlyRequest: (value: unknown) => ReadOnlyRequest = makeParser(
  requestSchema,
  refusing('ReadOnlyRequest'),
);

export const readOnlyReportSchema = Type.Object({
  /** The cluster log says read-only, and no client can commit a write here. */
  isEnforced: flag,
  /** What could still write. */
  obstacle: Type.Optional(text),
});

export type ReadOnlyReport = Readonly<Static<typeof readOnlyReportSchema>>;
