export * from './known-accounts.ts';
export * from './proxy.ts';
export * from './route-table.ts';
