export { readArchiveAfter } from './archive-index.ts';
export * from './catalog.ts';
export * from './chain.ts';
export { requireOneHistory } from './forks.ts';
export * from './health.ts';
export * from './markers.ts';
export * from './messages.ts';
