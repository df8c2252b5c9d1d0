export * from './catalog.ts';
export * from './encryption.ts';
export * from './hold.ts';
export * from './records.ts';
