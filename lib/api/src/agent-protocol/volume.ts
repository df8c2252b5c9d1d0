import { Type } from 'typebox';
import { amount, type Infer } from './parts.ts';

/** The usage of a member's data volume. */
export const volumeReportSchema = Type.Object({
  /** Of the file system, which can be shared with other volumes. */
  totalBytes: amount,
  freeBytes: amount,
  /**
   * What a clone copies: the data directory without binary and relay logs. Absent until measured.
   */
  dataBytes: Type.Optional(amount),
});
export type VolumeReport = Infer<typeof volumeReportSchema>;
