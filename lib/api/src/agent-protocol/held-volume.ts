import { Type } from 'typebox';
import { count, flag, type Infer, orNull, text, textOrNull } from './parts.ts';
import { parserOf } from './protocol-error.ts';

const schema = Type.Object({
  /** Why the cluster cannot continue from this volume. */
  problem: textOrNull,
  /** Null if the volume has no data of this member. */
  data: orNull(
    Type.Object({
      clusterId: text,
      /** Null if an agent of 0.4.0 or earlier wrote the volume. */
      namespace: textOrNull,
      /** The transactions in the binary log and the relay log. */
      gtids: text,
      promise: count,
      /** The last epoch in which this volume was the primary, or 0. */
      primaryEpoch: count,
      isMigrating: flag,
    }),
  ),
});

/** `GET /v1/held-volume`: what a member finds on its volume during a separation. */
export type HeldVolume = Infer<typeof schema>;

export const parseHeldVolume = parserOf('HeldVolume', schema);
