import type { Finding } from '@radondb/api';
import type { MigrationReport } from '@radondb/api/agent-protocol';
import type { ClusterState } from '../../ha/core/cluster-log.ts';
import { isLead } from '../../ha/member/roles.ts';
import type { MigrationContext } from './state.ts';

/** Empty unless the cluster began with a migration. */
export function migrationField(
  context: Pick<MigrationContext, 'cluster' | 'config' | 'migration'>,
): {
  readonly migration?: MigrationReport;
} {
  const { cluster, config, migration } = context;
  const { site, migrated } = cluster.state;
  const stage = stageOf(cluster.state, config.migrates === true);
  if (stage === null) return {};
  const { settings, activity, source } = migration;
  const verification = (site ?? migrated)?.verified?.result;
  const completed = migrated && {
    at: new Date(migrated.atMs).toISOString(),
    gtids: migrated.gtids,
  };
  const lost = migrated?.accountsWithoutLogin;
  return {
    migration: {
      revision: settings?.revision ?? null,
      stage,
      ...(verification && { verification }),
      ...(completed && { completed }),
      ...(lost && { accountsWithoutLogin: [...lost] }),
      ...(source && { source }),
      ...(isLead(context) && { activity: activity as MigrationReport['activity'] & object }),
    },
  };
}

export function migrationFindings({
  migration,
}: Pick<MigrationContext, 'migration'>): readonly Finding[] {
  const { problem } = migration;
  return problem === null ? [] : [{ type: 'MigrationBlocked', status: 'True', ...problem }];
}

function stageOf(state: ClusterState, isWanted: boolean): MigrationReport['stage'] | null {
  const { site, migrated, clusterId } = state;
  if (migrated !== undefined) return 'completed';
  if (clusterId === null) return isWanted ? 'copying' : null;
  if (!site?.migrates) return null;
  if (site.role === 'active') return 'cutting-over';
  return site.isSeeded ? 'following' : 'copying';
}
