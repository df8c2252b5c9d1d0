export * from './server.ts';
export * from './source.ts';
