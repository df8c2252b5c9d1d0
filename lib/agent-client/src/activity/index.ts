export * from './findings.ts';
export * from './read-findings.ts';
export * from './sample.ts';
