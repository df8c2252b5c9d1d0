export * from './escape.ts';
export * from './redact.ts';
export * from './settings.ts';
