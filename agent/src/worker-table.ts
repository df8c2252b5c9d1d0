import type { WorkerMain } from '@radondb/runtime/worker';

/** Each module exports `main`. Only the one that runs is loaded. */
export const WORKERS = new Map<string, () => Promise<{ main: WorkerMain<never> }>>([
  ['archive-key', () => import('./ha/sites/archive-key.worker.ts')],
  ['archiver', () => import('@radondb/backup/archiver-worker')],
  ['backup-job', () => import('./features/backup/job/backup-job.worker.ts')],
  ['binlog-endpoint', () => import('./features/change-data-capture/binlog-endpoint.worker.ts')],
  ['drill', () => import('./features/drill/drill.worker.ts')],
  ['init-sql', () => import('./features/init-sql/init-sql.worker.ts')],
  ['migration', () => import('@radondb/migration/worker')],
  ['query-logs', () => import('./features/logs/query-logs.worker.ts')],
  ['restore', () => import('./features/backup/restore/restore.worker.ts')],
  ['site-catch-up', () => import('./ha/sites/site-catch-up.worker.ts')],
  ['site-promotion', () => import('./ha/sites/site-promotion.worker.ts')],
  ['site-seed', () => import('./ha/sites/site-seed.worker.ts')],
  ['table-restore', () => import('./features/backup/restore/table-restore.worker.ts')],
  ['undo', () => import('./features/undo/undo.worker.ts')],
  ['verify', () => import('./features/verify/verify.worker.ts')],
]);
