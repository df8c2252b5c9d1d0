export { runControllers } from './controller.ts';
export * from './kinds/cluster/generate.ts';
export * from './kinds/cluster/resources/secrets.ts';
export { createSources } from './sources.ts';
