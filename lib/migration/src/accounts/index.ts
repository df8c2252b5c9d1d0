export * from './account-sync.ts';
export * from './applier-account.ts';
export * from './read-accounts.ts';
