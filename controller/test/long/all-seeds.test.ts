/** The controller's randomized tests at full size; `npm test` runs a share. */
process.env['WATCH_CUTS'] ??= '10000';
process.env['ROLLOUT_RUNS'] ??= '40';
process.env['STORAGE_RUNS'] ??= '60';
await import('../../../scripts/src/testing/seed-properties.ts');
await import('../../../lib/kube/test/cut-watches.test.ts');
await import('../kinds/cluster/rollout/rollout-properties.test.ts');
await import('../kinds/cluster/storage/deletion-properties.test.ts');
