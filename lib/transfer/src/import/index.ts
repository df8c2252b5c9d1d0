export { Definers } from './definers.ts';
export { describeFailure, describeProgress } from './explain.ts';
export { Importer, type Source } from './importer.ts';
export type { Connect } from './parallel.ts';
