/** Kills the primary while a statement of the workload waits for its acknowledgement. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { wayBack } from '../chaos/way-back.ts';
import { connectMysql } from '../support/cluster/profile.ts';
import type { Batch } from './batch.ts';

const WAITING = `SELECT 1 FROM performance_schema.threads
  WHERE PROCESSLIST_STATE LIKE '%semi-sync ACK%' AND PROCESSLIST_USER NOT LIKE 'radondb%'`;
const PATIENCE_MS = 1_000;

/** Resolves to how the member has rejoined, or to null if no statement came in time. */
export async function crashPrimary(batch: Batch): Promise<string | null> {
  const { demo } = batch;
  const { primary, epoch } = await demo.status();
  const { local } = await demo.member(primary);
  const open = async (name) => {
    const login = { ...(await batch.loginOf('demo', name)), ssl: { rejectUnauthorized: false } };
    return (await connectMysql(login)).on('error', () => {});
  };
  const sessions = await Promise.all([primary, ...(await demo.replicas())].map(open));
  const [own, ...replicas] = sessions;
  const sinceMs = Date.now();
  try {
    await Promise.all(replicas.map((it) => it.query('STOP REPLICA IO_THREAD')));
    for (const endMs = Date.now() + PATIENCE_MS; (await own.query(WAITING))[0].length === 0;)
      if (Date.now() > endMs) return null;
    process.kill(local.mysqldPid, 'SIGKILL');
  } finally {
    for (const session of sessions) session.destroy();
  }
  await batch.wait('the member has rejoined', async () => {
    const status = await demo.status();
    const states = status.members.map(({ state }) => state).toSorted();
    const pid = status.members.find(({ name }) => name === primary).local?.mysqldPid;
    return (
      status.epoch > epoch &&
      pid !== local.mysqldPid &&
      `${states}` === 'following,following,primary'
    );
  });
  const log = join(demo.data, 'clusters/demo/members', primary, 'logs/agent.log');
  return wayBack(readFileSync(log, 'utf8'), sinceMs);
}
