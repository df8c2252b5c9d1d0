export * from './connection.ts';
export * from './errors.ts';
export * from './exact-columns.ts';
export * from './login.ts';
export * from './programs.ts';
export * from './quote.ts';
export * from './sessions.ts';
