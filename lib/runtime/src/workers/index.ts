export * from './protocol.ts';
export * from './worker-side.ts';
