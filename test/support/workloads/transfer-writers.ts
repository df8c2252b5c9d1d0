/** Clients that move money between accounts, insert and delete, and flip one row back and forth. */
import type { BareServer } from '../mysql/bare-server.ts';

export const LEDGER = [
  'CREATE DATABASE ledger',
  'CREATE TABLE ledger.account (id INT PRIMARY KEY, balance INT NOT NULL, flag INT NOT NULL DEFAULT 0)',
  'CREATE TABLE ledger.entry (id INT AUTO_INCREMENT PRIMARY KEY, amount INT)',
  'CREATE TABLE ledger.keyless (amount INT)',
  `INSERT INTO ledger.account (id, balance) VALUES ${Array.from({ length: 300 }, (_, id) => `(${id}, 0)`)}`,
];

/** A writer continues after a deadlock or a lost connection. `stop` returns the counters. */
export async function startWriters(server: Pick<BareServer, 'connect'>, count: number) {
  const state = { commits: 0, deadlocks: 0, reconnects: 0, longestMs: 0, isRunning: true };
  const write = async (first, writer) => {
    let session = first;
    for (let turn = 0; state.isRunning; turn += 1) {
      const from = 1 + ((turn * 7 + writer * 31) % 149);
      const startedMs = performance.now();
      try {
        await session.query('BEGIN');
        await session.query(`INSERT INTO ledger.entry (amount) VALUES (${turn})`);
        await session.query(`UPDATE ledger.account SET balance = balance - 1 WHERE id = ${from}`);
        await session.query(
          `UPDATE ledger.account SET balance = balance + 1 WHERE id = ${from + 150}`,
        );
        if (writer === 0) {
          await session.query('UPDATE ledger.account SET flag = 1 - flag WHERE id = 0');
          await session.query(
            turn % 3 === 2
              ? 'DELETE FROM ledger.keyless LIMIT 1'
              : 'INSERT INTO ledger.keyless VALUES (1)',
          );
        }
        await session.query('COMMIT');
        state.commits += 1;
      } catch (error) {
        if (error.errno === 1213) state.deadlocks += 1;
        else if (error.fatal) {
          state.reconnects += 1;
          session = await server.connect();
        } else throw error;
      }
      state.longestMs = Math.max(state.longestMs, performance.now() - startedMs);
    }
    await session.end();
  };
  const sessions = await Promise.all(Array.from({ length: count }, () => server.connect()));
  const done = Promise.all(sessions.map(write));
  done.catch(() => {});
  return {
    state,
    async stop() {
      state.isRunning = false;
      await done;
      return state;
    },
  };
}
