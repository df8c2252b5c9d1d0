export * from './cursor.ts';
export * from './error-packet.ts';
export * from './flags.ts';
export * from './login.ts';
export * from './packet-reader.ts';
export * from './refusal.ts';
export * from './wire.ts';
