export * from './encryption.ts';
export * from './hold.ts';
