export * from './applier.ts';
export * from './errors.ts';
export * from './inspect.ts';
export * from './plan.ts';
export * from './replay.ts';
export * from './restore-data.ts';
export * from './source.ts';
export * from './timelines.ts';
