export * from './caller.ts';
export * from './member-client.ts';
export * from './peer-client.ts';
export * from './peer-errors.ts';
export * from './peer-request.ts';
export * from './peer-route.ts';
export * from './tls-files.ts';
