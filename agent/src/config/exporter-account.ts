/**
 * The account of the mysqld_exporter sidecar. Each member creates it for itself when mysqld starts,
 * outside the binary log, so it also works on a read-only standby and after a restore.
 */
import { createHmac } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { quote, quoteAccount } from '@radondb/mysql/client';

export interface ExporterAccount {
  readonly user: string;
  readonly password: string;
}

const HOST = '127.0.0.1';

/** The password is derived, so it needs no Secret of its own and reveals nothing of the agent's. */
export function exporterAccount(agentPassword: string): ExporterAccount {
  const password = createHmac('sha256', agentPassword).update('exporter').digest('hex');
  return { user: 'radondb_exporter', password };
}

/** Runs in the init container, because the sidecar can read neither the Secret nor the data. */
export async function writeExporterOptions(
  file: string,
  internalFolder: string,
  port: number,
): Promise<void> {
  const { user, password } = exporterAccount(await readFile(join(internalFolder, 'agent'), 'utf8'));
  // TLS can become required without a restart. Loopback traffic needs no verification.
  const options = `[client]\nuser=${user}\npassword=${password}\nhost=${HOST}\nport=${port}\ntls=skip-verify\n`;
  await writeFile(file, options, { mode: 0o600 });
}

export function exporterAccountStatements(account: ExporterAccount): readonly string[] {
  const name = quoteAccount(account.user, HOST);
  return [
    `DROP USER IF EXISTS ${name}`,
    `CREATE USER ${name} IDENTIFIED BY ${quote(account.password)} WITH MAX_USER_CONNECTIONS 3 PASSWORD EXPIRE NEVER`,
    // REFERENCES makes tables visible in information_schema without allowing access to their rows.
    `GRANT PROCESS, REPLICATION CLIENT, REFERENCES ON *.* TO ${name}`,
    `GRANT SELECT ON performance_schema.* TO ${name}`,
  ];
}
