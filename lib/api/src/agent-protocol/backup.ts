/** What a backup Job asks the open primary. Other members answer NOT_PRIMARY. */
import { type Static, Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { count, flag, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** How long the primary waits for a replica to catch up before it offers itself as the donor. */
export const DONOR_WAIT_MS = 30_000;

const donorRequest = Type.Object({
  clusterId: text,
  /** A replica in the zone of the Job. It is the donor if it qualifies and catches up quickly. */
  preferred: Type.Optional(text),
});
/** The donor has every transaction that was committed before the request. */
const donorAnswer = Type.Object({
  member: text,
  user: text,
  password: text,
  /** Without it, a Job of 0.6.0 would write a backup of format 1. */
  format: Type.Optional(count),
  /** The donor is the primary because the replicas lag, the best one by this many transactions. */
  replicaBacklog: Type.Optional(count),
});

const snapshotDonorAnswer = Type.Object({ member: text });

const checkRequest = Type.Object({ clusterId: text, donor: text, gtids: text });
const checkAnswer = Type.Object({
  /** B1. `void`: a failover has discarded some of the transactions. */
  verdict: Type.Enum(['settled', 'pending', 'void'], { type: 'string' }),
  /** A member is waiting to clone the donor, which serves one clone at a time. */
  donorNeeded: flag,
});

export type BackupDonorRequest = Static<typeof donorRequest>;
export type BackupDonor = Static<typeof donorAnswer>;
export type BackupCheckRequest = Static<typeof checkRequest>;
export type BackupCheck = Static<typeof checkAnswer>;

export const parseBackupDonorRequest = makeParser(donorRequest, refusing('BackupDonorRequest'));
export const parseBackupDonor = makeParser(donorAnswer, refusing('BackupDonor'));
export const parseSnapshotDonor = makeParser(snapshotDonorAnswer, refusing('SnapshotDonor'));
export const parseBackupCheckRequest = makeParser(checkRequest, refusing('BackupCheckRequest'));
export const parseBackupCheck = makeParser(checkAnswer, refusing('BackupCheck'));
