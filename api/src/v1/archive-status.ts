import { Type } from 'typebox';
import { listAtomic } from './structural.ts';

/** `MysqlCluster.status.recoverable`. */
export const recoverableSchema = Type.Array(
  Type.Object(
    {
      from: Type.String({ description: 'The earliest time (RFC 3339).' }),
      to: Type.String({ description: 'The latest time (RFC 3339). It is updated every 30 s.' }),
    },
    { description: 'A period without a gap in the archive.' },
  ),
  {
    ...listAtomic,
    description:
      'The periods of this timeline that can be restored to any moment with the current MySQL series, oldest first.',
  },
);

/** `MysqlCluster.status.backupRequest`. */
export const backupRequestSchema = Type.Object(
  {
    reason: Type.String({ description: 'NoBackup, ArchiveGap, Upgraded or AppliersStopped.' }),
    since: Type.String({ description: 'When the need arose (RFC 3339).' }),
  },
  { description: 'Set while new transactions cannot be restored without another backup.' },
);
