import type { MemberFile } from '../../disk/member-file.ts';
import type { MysqldServer } from '../../ports.ts';

/**
 * M3: a relay log from a migration's source may be applied only with its filter, and that filter
 * must never meet the cluster's own transactions. So both end with every promise and every start of
 * mysqld. Nothing in that relay log was acknowledged.
 * @throws after mysqld has been killed, because its next start tries again
 */
export async function dropSourceChannel(parts: {
  readonly server: MysqldServer;
  readonly file: MemberFile;
}): Promise<void> {
  const { server, file } = parts;
  if (file.record.followsSource !== true || server.state !== 'up') return;
  try {
    await server.sql.resetReplica();
    await file.update({ followsSource: false });
  } catch (error) {
    await server.kill();
    throw error;
  }
}
