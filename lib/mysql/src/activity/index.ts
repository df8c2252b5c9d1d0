export * from './blockers.ts';
export * from './counters.ts';
export * from './live.ts';
export * from './own-statements.ts';
export * from './sessions.ts';
