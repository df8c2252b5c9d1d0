export * from './issue.ts';
export * from './pem.ts';
