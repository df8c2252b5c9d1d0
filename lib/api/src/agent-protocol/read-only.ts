import { type Static, Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { flag, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** `POST /v1/read-only`: records `spec.readOnly` in the cluster log. */
export interface ReadOnlyRequest {
  readonly readOnly: boolean;
}

/** @throws ProtocolError listing everything that is wrong. */
export const parseReadOnlyRequest: (value: unknown) => ReadOnlyRequest = makeParser(
  Type.Object({ readOnly: flag }),
  refusing('ReadOnlyRequest'),
);

export const readOnlyReportSchema = Type.Object({
  /** The cluster log says read-only, and no client can commit a write here. */
  isEnforced: flag,
  /** What could still write. */
  obstacle: Type.Optional(text),
});

export type ReadOnlyReport = Readonly<Static<typeof readOnlyReportSchema>>;
