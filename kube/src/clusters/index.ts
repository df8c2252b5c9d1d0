export * from './objects.ts';
export * from './restore-source.ts';
