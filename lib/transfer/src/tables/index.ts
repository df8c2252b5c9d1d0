export { type OpenDefiner, withDefiners } from './definers.ts';
export { readForeignKeys } from './foreign-keys.ts';
export {
  isInterruption,
  isTurnTaken,
  readCatalog,
  requireWritable,
  resetSession,
  takeTurn,
} from './live.ts';
export { requireFree } from './plan.ts';
export * from './ports.ts';
export * from './record.ts';
export { AbandonedError, runRestore } from './runner.ts';
export { describeChildren } from './surprises.ts';
export { readTriggers } from './triggers.ts';
export { inLowerCase } from './wanted.ts';
