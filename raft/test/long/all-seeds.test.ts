/** The simulator and the rolling upgrades with all their seeds; `npm test` runs a share. */
process.env['SIM_SEEDS'] ??= '2000';
process.env['UPGRADE_SEEDS'] ??= '60';
process.env['UPGRADE_FROM'] = 'all';
await import('../testing/simulator.test.ts');
await import('../testing/rolling-upgrade.test.ts');
