import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { TLS_FILES } from '@radondb/api/proxy';
import type { AgentConfig } from '../../config/agent-config.ts';

/**
 * The files for MySQL connections, as they are mounted now. Only these may come from a user's CA,
 * so they must never be used for raft or the agents' API.
 *
 * @param member the member's own files, which apply wherever the Secret has no others
 */
export function mysqlTlsPaths(member: AgentConfig['tls']): AgentConfig['tls'] {
  const folder = dirname(member.caFile);
  const caFile = join(folder, TLS_FILES.mysqlCa);
  const certFile = join(folder, TLS_FILES.serverCertificate);
  const keyFile = join(folder, TLS_FILES.serverKey);
  return {
    ...(existsSync(certFile) && existsSync(keyFile) ? { certFile, keyFile } : member),
    caFile: existsSync(caFile) ? caFile : member.caFile,
  };
}
