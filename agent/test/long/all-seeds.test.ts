/** The model and the protocol simulation with all their seeds; `npm test` runs a fifth. */
process.env['MODEL_RUNS'] ??= '1000';
process.env['PROTOCOL_RUNS'] ??= '20';
await import('../core/model.test.ts');
await import('../core/model-voters.test.ts');
await import('../core/model-repair.test.ts');
await import('../core/model-strict.test.ts');
await import('../core/model-sites.test.ts');
await import('../core/model-migration.test.ts');
await import('../core/model-upgrade.test.ts');
await import('../core/protocol.test.ts');
