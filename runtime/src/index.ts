export * from './aborted.ts';
export * from './event-log.ts';
export * from './every-one.ts';
export * from './name-list.ts';
export * from './ports.ts';
export * from './supervisor.ts';
export * from './turn.ts';
