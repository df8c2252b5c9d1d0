/** Clients that ask again as soon as they have an answer. */
import mysql, { type Connection } from '../mysql/mysql2.ts';

export interface Login {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

export type Clients = readonly Connection[];
export type Work = 'insert' | 'read';

export const ROWS = 10_000;

/** Milliseconds of each statement, in the order of their ends. */
export async function run(clients: Clients, work: Work, forMs: number): Promise<readonly number[]> {
  const took: number[] = [];
  const endsAtMs = performance.now() + forMs;
  const one = async (client: Connection): Promise<void> => {
    for (;;) {
      const beganAtMs = performance.now();
      if (beganAtMs > endsAtMs) return;
      const id = 1 + Math.floor(Math.random() * ROWS);
      await client.query(
        work === 'insert'
          ? `INSERT INTO bench (v) VALUES (${id})`
          : `SELECT id, v FROM bench WHERE id = ${id}`,
      );
      took.push(performance.now() - beganAtMs);
    }
  };
  await Promise.all(clients.map(one));
  return took;
}

export async function connectAll(login: Login, count: number): Promise<Clients> {
  return await Promise.all(Array.from({ length: count }, () => mysql.createConnection(login)));
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN;
}
