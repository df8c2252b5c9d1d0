import type { MemberReport } from '@radondb/api';
import type { MigrationReport } from '@radondb/api/agent-protocol/migration';
import { Gauge, type Registry } from 'prom-client';

const GAUGES: Readonly<Record<string, [string, (report: MigrationReport) => number | undefined]>> =
  {
    radondb_migration_progress_ratio: [
      'The share of the copy or the verification that is done.',
      ({ activity }) => activity?.progress && activity.progress.percent / 100,
    ],
    radondb_migration_lag_seconds: [
      'How far the lead is behind the source of the migration. Absent while unknown.',
      ({ activity }) => activity?.lagSeconds,
    ],
    radondb_migration_verified: [
      '1 if the latest comparison with the source found equal rows.',
      ({ verification }) => Number(verification?.equal === true),
    ],
  };

/** @returns the function that updates the gauges. They have series only on a migration's lead. */
export function createMigrationMetrics(registry: Registry): (report: MemberReport) => void {
  const updates = Object.entries(GAUGES).map(([name, [help, read]]) => {
    const gauge = new Gauge({ name, help, labelNames: ['stage'], registers: [registry] });
    return (migration: MigrationReport | undefined): void => {
      gauge.reset();
      const value = migration?.activity && read(migration);
      if (migration !== undefined && value !== undefined)
        gauge.set({ stage: migration.stage }, value);
    };
  });
  return ({ migration }) => {
    for (const update of updates) update(migration);
  };
}
