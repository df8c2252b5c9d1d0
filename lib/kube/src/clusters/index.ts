export * from './objects.ts';
export * from './other-stores.ts';
export * from './restore-source.ts';
export * from './scratch.ts';
