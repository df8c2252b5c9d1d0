export { runControllers } from './controller.ts';
export * from './kinds/cluster/resources/secrets.ts';
export * from './kinds/cluster/secrets/generate.ts';
export { createSources } from './sources.ts';
