/** The second half of a table restore, between two bare servers. The live one has a consumer of `shop`. */
import assert from 'node:assert/strict';
import type { MysqlInstallation } from '@radondb/binaries';
import { definerAccount } from '@radondb/mysql/accounts';
import { connectToPrimary } from '../../../cli/src/transfer/connection.ts';
import { removeStaging } from '../../../lib/transfer/src/tables/leftovers.ts';
import { takeTurn } from '../../../lib/transfer/src/tables/live.ts';
import { type Outcome, Placement } from '../../../lib/transfer/src/tables/placement.ts';
import { Transfer } from '../../../lib/transfer/src/tables/transfer.ts';
import { wantedOf } from '../../../lib/transfer/src/tables/wanted.ts';
import { NEVER, type SandboxMember } from '../mysql/mysqld-sandbox.ts';
import { openSingleServer } from '../mysql/single-server.ts';

/** Runs statements in a new session with all privileges, and resolves to the rows of the last. */
function administrator({ config }: SandboxMember, account) {
  const session = async (work) => {
    const connection = await connectToPrimary({ ...config.listen.admin, ...account, caFile: null });
    try {
      return await work((sql) => connection.records(sql));
    } finally {
      await connection.end();
    }
  };
  const run = (...statements: string[]) =>
    session(async (rows) => {
      let last = [];
      for (const sql of statements) last = await rows(sql);
      return last.map(Object.values);
    });
  return Object.assign(run, { session });
}

export async function openTransfer(
  from: MysqlInstallation,
  to: MysqlInstallation,
  myCnf: string[] = [],
) {
  const source = await openSingleServer(from, myCnf);
  const target = await openSingleServer(to, myCnf, ['replica']);
  const { agent } = target.credentials;
  const [scratch, live, replica] = [source.member, target.member, ...target.replicas].map((it) =>
    administrator(it, agent),
  );
  const definer = ({ login, credentials }) => ({
    ...login,
    ...definerAccount(credentials.agent.password),
  });
  const inTurn = async (work) => {
    const session = await connectToPrimary(target.login);
    try {
      await takeTurn(session);
      await work(session);
    } finally {
      await session.end();
    }
  };
  const replicated = async (): Promise<void> => {
    const [[gtids]] = await live('SELECT @@gtid_executed');
    const [[isLate]] = await replica(`SELECT WAIT_FOR_EXECUTED_GTID_SET('${gtids}', 30)`);
    const errors =
      'SELECT LAST_ERROR_MESSAGE FROM performance_schema.replication_applier_status_by_worker';
    assert.equal(isLate, '0', String(await replica(errors)));
  };
  return {
    ...{ source, target, scratch, live, replica, replicated },
    both: (...sql: string[]) => Promise.all([scratch(...sql), live(...sql)]),
    /** Makes the replica a consumer with this filter, or with none. */
    filter: async (rule = 'REPLICATE_WILD_DO_TABLE = (), REPLICATE_DO_DB = ()') => {
      await replicated();
      await replica(
        'STOP REPLICA SQL_THREAD',
        `CHANGE REPLICATION FILTER ${rule}`,
        'START REPLICA SQL_THREAD',
      );
    },
    /** `spy` may change each statement of the live sessions. Resolves to the warnings. */
    restore: async (wanted, { spy = (sql, _session) => sql, ...options } = {}): Promise<string> => {
      const spied = (session) => {
        const run = session.run.bind(session);
        return Object.assign(session, { run: (sql, ...rest) => run(spy(sql, session), ...rest) });
      };
      const reader = await connectToPrimary(source.login);
      const openDefiner = () => connectToPrimary(definer(target)).then(spied);
      let outcome!: Outcome;
      try {
        await inTurn(async (session) => {
          const common = { signal: NEVER, openDefiner, ...options };
          const staged = await new Transfer(reader, spied(session), {
            ...{ wanted: wantedOf(wanted), requireRoom: () => {}, hasConsumers: false },
            confirm: async () => {},
            openLive: () => connectToPrimary(target.login).then(spied),
            ...common,
          }).run();
          // Nothing is saved, as when a command of an earlier release is killed.
          outcome = await new Placement(session, staged, { ...common, save: async () => {} }).run();
        });
      } finally {
        await reader.end();
        await inTurn(removeStaging);
      }
      assert.deepEqual(outcome.failures, []);
      return outcome.warnings.join('\n');
    },
    definer,
    close: () => Promise.all([source.close(), target.close()]),
  };
}
