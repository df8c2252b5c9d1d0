/** Sessions that are each in the middle of a transaction when an outage begins. */
import type mysql from 'mysql2/promise';
import { connectMysql } from '../support/cluster/profile.ts';

export interface Login {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
}

const ANSWER_MS = 30_000;

export async function connect({ host, port, user, password }: Login): Promise<mysql.Connection> {
  const session = await connectMysql({ host, port, user, password });
  session.on('error', () => {});
  return session;
}

/**
 * Opens two sessions at each address. One commits during the outage, and the other after it. The
 * returned function is called when the outage has begun, and gives the errors of the lost sessions.
 */
export async function openTransactions(
  writers: readonly Login[],
  readers: readonly Login[] = [],
): Promise<(over: Promise<unknown>) => Promise<string[]>> {
  const setUp = await connect(writers[0] as Login);
  await setUp.query('CREATE DATABASE IF NOT EXISTS outages');
  await setUp.query('CREATE TABLE IF NOT EXISTS outages.t (id BIGINT AUTO_INCREMENT PRIMARY KEY)');
  await setUp.end();
  const sessions = await Promise.all(
    [...writers, ...readers].flatMap((login) =>
      [true, false].map(async (isEarly) => {
        const session = await connect(login);
        await session.query('BEGIN');
        if (readers.includes(login)) return { login, session, isEarly, id: null };
        const [result] = await session.query('INSERT INTO outages.t VALUES ()');
        return { login, session, isEarly, id: (result as mysql.ResultSetHeader).insertId };
      }),
    ),
  );
  return async (over) => {
    const ends = sessions.map(async ({ login, session, isEarly, id }) => {
      try {
        if (!isEarly) await over;
        await session.query({ sql: 'COMMIT', timeout: ANSWER_MS });
        await over;
        const sql = id === null ? 'SELECT 1' : `SELECT id FROM outages.t WHERE id = ${id}`;
        const [rows] = await session.query({ sql, timeout: ANSWER_MS });
        await session.end();
        return (rows as unknown[]).length === 1 ? [] : [`${login.host}: row ${id} is missing`];
      } catch (error) {
        session.destroy();
        return [`${login.host}:${login.port}: ${String(error)}`];
      }
    });
    return (await Promise.all(ends)).flat();
  };
}
