import { Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import type { AccountOwner } from './accounts.ts';
import { flag, text } from './parts.ts';
import { refusing } from './protocol-error.ts';

/** Asks a member of a paired site whether a MysqlUser has the password that was last set. */
export interface PasswordCheckRequest {
  readonly owner: AccountOwner;
  readonly user: string;
  readonly password: string;
}

export interface PasswordCheckAnswer {
  /** False also if the active site has no MysqlUser of this namespace and name for that user. */
  readonly differs: boolean;
  /** `EnsureAccountRequest.sealedPassword` as last stored. */
  readonly sealedPassword?: string;
  /** Another object of this name manages the account: that of the other site. */
  readonly isInherited?: boolean;
}

/** @throws ProtocolError listing everything that is wrong. */
export const parsePasswordCheckRequest: (value: unknown) => PasswordCheckRequest = makeParser(
  Type.Object({ owner: Type.Object({ name: text, uid: text }), user: text, password: text }),
  refusing('PasswordCheckRequest'),
);

/** @throws ProtocolError listing everything that is wrong. */
export const parsePasswordCheckAnswer: (value: unknown) => PasswordCheckAnswer = makeParser(
  Type.Object({
    differs: flag,
    sealedPassword: Type.Optional(text),
    isInherited: Type.Optional(flag),
  }),
  refusing('PasswordCheckAnswer'),
);
