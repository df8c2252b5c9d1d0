import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { count, port, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** A member and how its peers reach it. */
export interface WantedMember {
  readonly name: string;
  /** Positive and never used for another disk while that one is a member. */
  readonly raftId: number;
  readonly host: string;
  readonly raftPort: number;
  readonly apiPort: number;
  readonly mysqlPort: number;
}

/** A replica that neither votes nor acknowledges commits. */
export interface WantedReader extends WantedMember {
  /** The replication delay, or 0 for none. */
  readonly delaySeconds: number;
}

/**
 * `POST /v1/members`: the desired voters and readers. They are recorded in the cluster log, and the
 * agents then add or remove one voter at a time.
 */
export interface MembersRequest {
  readonly members: readonly WantedMember[];
  readonly readers?: readonly WantedReader[];
}

/**
 * `POST /v1/silence`, from the primary to a voter that is being removed. The voter must acknowledge
 * nothing in `epoch` until the voter configuration has reached `version`.
 */
export interface SilenceRequest {
  readonly epoch: number;
  readonly version: number;
}

const address = {
  name: text,
  raftId: Type.Integer({ minimum: 1, 'x-radondb-message': 'must be 1 or more' }),
  host: text,
  raftPort: port,
  apiPort: port,
  mysqlPort: port,
};

/** @throws ProtocolError listing everything that is wrong. */
export const parseMembersRequest: (value: unknown) => MembersRequest = makeParser(
  Type.Object({
    members: Type.Array(Type.Object(address), {
      minItems: 1,
      'x-radondb-message': 'must name a member',
    }),
    readers: Type.Optional(Type.Array(Type.Object({ ...address, delaySeconds: count }))),
  }),
  refusing('MembersRequest'),
);

/** @throws ProtocolError listing everything that is wrong. */
export const parseSilenceRequest: (value: unknown) => SilenceRequest = makeParser(
  Type.Object({ epoch: count, version: count }),
  refusing('SilenceRequest'),
);
