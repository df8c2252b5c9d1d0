export { type FullView, openFullView, READING, WRITING } from './full-view.ts';
export type { Scope } from './grants.ts';
