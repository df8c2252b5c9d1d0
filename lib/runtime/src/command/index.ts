/** What the command line shares with the libraries that do its work. */
export * from './errors.ts';
export * from './name.ts';

export const LOOPBACK = '127.0.0.1';
