/** How an account logs in to a cluster. */
export interface Login {
  readonly user: string;
  readonly password: string;
  readonly host: string;
  readonly port: number;
  readonly database: string | null;
  /** PEM file that the servers' certificates can be checked with; null: encrypted, and whom it leads to is known otherwise. */
  readonly caFile: string | null;
}

/** A my.cnf for mysql's client programs. It holds a password: write it for its owner only. */
export function clientCnf(login: Login): string {
  const lines = [
    '[client]',
    `host=${login.host}`,
    `port=${login.port}`,
    'protocol=TCP',
    `user=${quoted(login.user)}`,
    `password=${quoted(login.password)}`,
    ...(login.caFile === null ? [] : [`ssl-ca=${quoted(login.caFile)}`]),
    // Other vendors' clients do not know it.
    `loose-ssl-mode=${login.caFile === null ? 'REQUIRED' : 'VERIFY_CA'}`,
    // By default mysqldump flushes tables and reads tablespaces, which needs RELOAD and PROCESS.
    '[mysqldump]',
    'loose-set-gtid-purged=OFF',
    'no-tablespaces',
  ];
  if (login.database !== null) lines.push('[mysql]', `database=${quoted(login.database)}`);
  return `${lines.join('\n')}\n`;
}

/** As an option file reads it back: a person may have chosen any password. */
function quoted(text: string): string {
  return `"${text.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;
}
