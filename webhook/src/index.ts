export * from './certificates/tls-source.ts';
export { startWebhook } from './server.ts';
