export * from './events.ts';
export * from './period.ts';
export * from './report.ts';
export * from './tables.ts';
