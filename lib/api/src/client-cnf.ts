/** How an account logs in to a cluster. */
export interface Login {
  readonly user: string;
  readonly password: string;
  readonly host: string;
  readonly port: number;
  readonly database: string | null;
  /**
   * The PEM file for verifying the server. If null, TLS is used without verification, and the
   * caller must ensure the server's identity by other means.
   */
  readonly caFile: string | null;
}

/** An option file for MySQL clients. It contains a password, so write it with mode 0600. */
export function clientCnf(login: Login): string {
  const lines = [
    '[client]',
    `host=${login.host}`,
    `port=${login.port}`,
    'protocol=TCP',
    `user=${quoted(login.user)}`,
    `password=${quoted(login.password)}`,
    ...(login.caFile === null ? [] : [`ssl-ca=${quoted(login.caFile)}`]),
    // The `loose-` prefix lets other vendors' clients ignore this option.
    `loose-ssl-mode=${login.caFile === null ? 'REQUIRED' : 'VERIFY_CA'}`,
    // By default mysqldump flushes tables and reads tablespaces, which needs RELOAD and PROCESS.
    '[mysqldump]',
    'loose-set-gtid-purged=OFF',
    'no-tablespaces',
  ];
  if (login.database !== null) lines.push('[mysql]', `database=${quoted(login.database)}`);
  return `${lines.join('\n')}\n`;
}

/** Quotes a value for an option file, because a password can contain special characters. */
function quoted(text: string): string {
  return `"${text.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;
}
