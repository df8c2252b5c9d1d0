export * from './account-sync.ts';
export * from './read-accounts.ts';
