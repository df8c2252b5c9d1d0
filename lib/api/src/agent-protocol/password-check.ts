import { Type } from 'typebox';
import { flag, type Infer, text } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/** Asks a member of a paired site whether a MysqlUser has the password that was last set. */
const requestSchema = Type.Object({
  owner: Type.Object({ name: text, uid: text }),
  user: text,
  password: text,
});
export type PasswordCheckRequest = Infer<typeof requestSchema>;

const answerSchema = Type.Object({
  /** False also if the active site has no MysqlUser of this namespace and name for that user. */
  differs: flag,
  /** `EnsureAccountRequest.sealedPassword` as last stored. */
  sealedPassword: Type.Optional(text),
  /** Another object of this name manages the account: that of the other site. */
  isInherited: Type.Optional(flag),
});
export type PasswordCheckAnswer = Infer<typeof answerSchema>;

export const parsePasswordCheckRequest = parserOf('PasswordCheckRequest', requestSchema);
export const parsePasswordCheckAnswer = parserOf('PasswordCheckAnswer', answerSchema);
