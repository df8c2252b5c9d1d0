/**
 * The account that compares rows. It is an ordinary client to the rest of the agent: the fence
 * disconnects it, and so does a promotion whose applier waits for one of its locks.
 */

import { derivedAccount, NO_PASSWORD_POLICY } from '@radondb/mysql/accounts';
import { quote, quoteAccount } from '@radondb/mysql/client';

const USER = 'radondb_verify';
/** A standby reads the active site as this user. Its password is derived from the link's. */
export const SITE_VERIFY_USER = 'radondb_verify_link';

export function verifyAccount(secret: string, user = USER): { user: string; password: string } {
  return derivedAccount(secret, user);
}

export function verifyAccountStatements(secret: string, user = USER): readonly string[] {
  const name = quoteAccount(user, '%');
  // Without TRIGGER and EVENT, information_schema hides triggers and events.
  const privileges = 'SELECT, SHOW VIEW, TRIGGER, EVENT';
  const identified = `${name} IDENTIFIED BY ${quote(verifyAccount(secret, user).password)} REQUIRE SSL ${NO_PASSWORD_POLICY}`;
  return [
    // The link's account changes while clients are connected, so it must never be unprotected.
    ...(user === SITE_VERIFY_USER
      ? [`CREATE USER IF NOT EXISTS ${identified}`, `ALTER USER ${identified} ACCOUNT UNLOCK`]
      : [`DROP USER IF EXISTS ${name}`, `CREATE USER ${identified}`]),
    `GRANT ${privileges}, SHOW_ROUTINE ON *.* TO ${name}`,
    `REVOKE ${privileges} ON mysql.* FROM ${name}`,
  ];
}
