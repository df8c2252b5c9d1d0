/** One client that writes without a pause and remembers what was acknowledged to it. */
import type { Connection } from 'mysql2/promise';
import { connectMysql } from './profile.ts';

export interface SteadyWriter {
  /** Since it was asked last: writes, and the longest time between two of them. */
  measure(): { readonly written: number; readonly longestStallMs: number };
  stop(): Promise<{ readonly acknowledged: readonly number[]; readonly errors: readonly string[] }>;
  close(): Promise<void>;
}

export interface Login {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
  readonly ssl?: object;
}

/** Errors are kept in words, at most so many. */
const ERRORS_KEPT = 20;
const RECONNECT_MS = 10;

export async function steadyWriter(login: Login): Promise<SteadyWriter> {
  const connect = async (): Promise<Connection> => {
    const { host, port, user, password, database, ssl } = login;
    const connection = await connectMysql({ host, port, user, password, database, ssl });
    connection.on('error', () => {});
    return connection;
  };
  const acknowledged: number[] = [];
  const errors = new Set<string>();
  let written = 0;
  let longestStallMs = 0;
  let lastMs = performance.now();
  let n = 0;
  let stopped = false;
  const first = await connect();
  await first.query('CREATE TABLE IF NOT EXISTS steady (n INT PRIMARY KEY)');
  const work = async (): Promise<void> => {
    let connection: Connection | null = first;
    while (!stopped) {
      n += 1;
      try {
        connection ??= await connect();
        await connection.query(`INSERT INTO steady VALUES (${n})`);
        acknowledged.push(n);
        const now = performance.now();
        longestStallMs = Math.max(longestStallMs, now - lastMs);
        lastMs = now;
        written += 1;
      } catch (error) {
        if (errors.size < ERRORS_KEPT) errors.add(String(error));
        connection?.destroy();
        connection = null;
        await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
      }
    }
    await connection?.end().catch(() => {});
  };
  const running = work();
  const stop = async () => {
    stopped = true;
    await running;
    return { acknowledged, errors: [...errors] };
  };
  return {
    measure: () => {
      const stallMs = Math.max(longestStallMs, performance.now() - lastMs);
      const result = { written, longestStallMs: Math.round(stallMs) };
      written = 0;
      longestStallMs = 0;
      lastMs = performance.now();
      return result;
    },
    stop,
    close: async () => {
      await stop();
    },
  };
}
