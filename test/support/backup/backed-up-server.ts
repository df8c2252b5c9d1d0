/** One real mysqld with a store, on which a test takes backups and archives binlogs by hand. */
import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { timelineFolder } from '@radondb/api/backup';
import { EMPTY_GTIDS, subtractGtids } from '@radondb/api/gtid';
import { ensureBackupAccount } from '../../../agent/src/ha/mysqld/accounts/backup-account.ts';
import { archiveGtids } from '../../../lib/backup/src/archiver/fill.ts';
import { takeBackup } from '../../../lib/backup/src/job/take-backup.ts';
import { VolumeStore } from '../../../lib/backup/src/store/volume-store.ts';
import { NEVER, openMysqldSandbox } from '../mysql/mysqld-sandbox.ts';

const USE = { what: 'test', deadlineMs: 300_000, signal: NEVER };

export async function openBackedUpServer(
  installation,
  { recipients = [], myCnf = [], store: given = null } = {},
) {
  const sandbox = await openMysqldSandbox(installation, { myCnf });
  const [member] = await sandbox.cluster(['demo-0']);
  const folder = () => mkdtemp(join(sandbox.directory, 'x'));
  const { mysqld } = member.config;
  const place = { directory: await folder(), mysqld, serverArgs: mysqld.serverArgs };
  const store = given ?? new VolumeStore(await folder(), '');
  const timeline = { namespace: 'shop', name: 'demo', clusterId: 'c1' };
  const job = { store, timeline, signal: NEVER, report: () => {} };
  const executed = async () => (await member.server.sql.content()).executed;
  const session = (work) => member.server.sql.write(USE, work);
  let archived = EMPTY_GTIDS;
  return {
    sandbox,
    member,
    place,
    store,
    timeline,
    job,
    folder,
    executed,
    session,
    /** Runs the statements in one session. @returns the GTIDs that they added */
    async write(...statements) {
      const before = await executed();
      await session(async (it) => {
        for (const statement of statements) await it.execute(statement);
      });
      return subtractGtids(await executed(), before);
    },
    async backUp(uid) {
      const account = await session((it) => ensureBackupAccount(it, 'secret'));
      const source = {
        donor: async () => ({ ...member.source, member: 'demo-0', ...account }),
        check: async () => ({ verdict: 'settled', donorNeeded: false }),
      };
      return await takeBackup(job, { owner: { name: uid, uid }, recipients }, { place, source });
    },
    /** Archives what has been written since the last call. */
    async archive(hole = {}) {
      const wanted = subtractGtids(await executed(), archived);
      archived = await executed();
      const target = {
        store,
        timeline: timelineFolder(timeline),
        recipients,
        writer: { term: 0, epoch: 1, uuid: '', base: '' },
        member: 'demo-0',
        dataFolder: join(member.directory, 'mysql'),
        signal: NEVER,
      };
      return await archiveGtids(target, { wanted, purged: EMPTY_GTIDS, ...hole });
    },
  };
}
