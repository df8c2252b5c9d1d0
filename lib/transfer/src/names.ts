/** The names on a command line. Unlike the other entry points, it does not load the MySQL client. */
export { parseName, scopesOf } from './dump/selection.ts';
export { type Wanted, wantedByDatabase } from './tables/wanted.ts';
