/** The account that backup Jobs clone with. It can neither replicate nor acknowledge. */
import { createHash } from 'node:crypto';
import { derivedAccount, NO_PASSWORD_POLICY, type WriteSession } from '@radondb/mysql/accounts';
import { quote, quoteAccount } from '@radondb/mysql/client';

const USER = 'radondb_backup';

/** The fingerprint is stored with an account, and shows which secret its password came from. */
export function backupAccount(secret: string): Record<'user' | 'password' | 'fingerprint', string> {
  const account = derivedAccount(secret, USER);
  const fingerprint = createHash('sha256').update(account.password).digest('hex').slice(0, 16);
  return { ...account, fingerprint };
}

/**
 * Creates or repairs the account on the primary, from where it replicates. Nothing is written if it
 * is already correct.
 * @param secret known to all members, so that they derive the same password
 */
export async function ensureBackupAccount(
  session: WriteSession,
  secret: string,
): Promise<{ user: string; password: string }> {
  const { password, fingerprint } = backupAccount(secret);
  const correct = await session.rows(
    `SELECT 1 FROM mysql.user JOIN mysql.global_grants USING (User, Host)
     WHERE User = ${quote(USER)} AND Host = '%' AND PRIV = 'BACKUP_ADMIN' AND account_locked = 'N'
       AND User_attributes->>'$.metadata.fingerprint' = ${quote(fingerprint)}`,
  );
  if (correct.length === 0) {
    const account = quoteAccount(USER, '%');
    const identified = `IDENTIFIED BY ${quote(password)}`;
    await session.execute(
      `CREATE USER IF NOT EXISTS ${account} ${identified} ${NO_PASSWORD_POLICY} ACCOUNT LOCK`,
    );
    await session.execute(`GRANT BACKUP_ADMIN ON *.* TO ${account}`);
    await session.execute(
      `ALTER USER ${account} ${identified} REQUIRE SSL ${NO_PASSWORD_POLICY}
       ACCOUNT UNLOCK ATTRIBUTE ${quote(JSON.stringify({ fingerprint }))}`,
    );
  }
  return { user: USER, password };
}
