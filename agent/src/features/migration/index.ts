/** The migration from an external MySQL server. Its cluster log entries are in ha/core. */
import type { Feature } from '../../feature.ts';
import { copyFromSource } from './copy.ts';
import { leadMigration } from './lead.ts';
import { createMigrationMetrics } from './metrics.ts';
import { migrationField, migrationFindings } from './report.ts';
import { MigrationState } from './state.ts';

export const migration: Feature = {
  create({ context: memberContext, member, registry }) {
    const context = { ...memberContext, migration: new MigrationState() };
    const run = (signal: AbortSignal): Promise<void> => leadMigration(context, member, signal);
    return {
      tasks: [{ name: 'migration', runsOn: 'always', run }],
      handlers: { setMigration: (settings) => context.migration.configure(settings) },
      report: () => ({ ...migrationField(context), findings: migrationFindings(context) }),
      updateMetrics: createMigrationMetrics(registry),
      copyFromSource: (signal) => copyFromSource(context, signal),
    };
  },
};
