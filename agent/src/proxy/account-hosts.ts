import type { MysqldServer } from '../ports.ts';

export async function readAccountHosts(
  server: MysqldServer,
  signal: AbortSignal,
): Promise<readonly string[] | null> {
  if (server.state !== 'up') return null;
  const sql = 'SELECT DISTINCT host AS host FROM mysql.user ORDER BY 1';
  const rows = await server.sql.rows('read the hosts of accounts', sql, { signal });
  return rows.map((row) => String(row['host']));
}
