export * from './safe-text.ts';
export * from './settings.ts';
