export * from './canonical-sql.ts';
export * from './catalog.ts';
export * from './compare-servers.ts';
export * from './definitions.ts';
export * from './row-hash.ts';
export * from './session.ts';
export * from './table-scan.ts';
export * from './table-walk.ts';
