/** What a row comparison at its default load costs a saturated cluster. See README.md. */
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { DEFAULT_VERIFY_LOAD_PERCENT } from '@radondb/api/v1';
import { verifyAccount } from '../../agent/src/ha/mysqld/accounts/verify-account.ts';
import { startWorker } from '../../agent/src/workers/start-worker.ts';
import { agentPassword } from '../../test/support/cluster/agent-login.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import { prepare, run } from '../load/sysbench.ts';

const { values } = parseArgs({
  options: { pairs: { type: 'string', default: '5' }, seconds: { type: 'string', default: '15' } },
});
const LOAD = {
  workload: 'oltp_read_write',
  tableSize: 100_000,
  rate: 0,
  threads: 16,
  seconds: Number(values.seconds),
};
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const demo = new DemoCluster({}, { durability: 'standard' });

/** Starts the agent's worker from here, so that it can be stopped after each sample. */
async function whileComparing(input, sample: () => Promise<number>): Promise<number> {
  const stop = new AbortController();
  const hasRows = Promise.withResolvers<void>();
  // By then, the comparison has reached the rows.
  const onMessage = ({ percent }) => (percent >= 2 ? hasRows.resolve() : undefined);
  const worker = startWorker('verify', input, { signal: stop.signal, onMessage });
  const ended = worker.done.then((results) => {
    throw new Error(`The comparison ended before the sample: ${JSON.stringify(results)}`);
  });
  try {
    return await Promise.race([hasRows.promise.then(sample), ended]);
  } finally {
    const status = readFileSync(`/proc/${worker.pid}/status`, 'utf8');
    print(`  worker: ${/RssAnon:\s+(.*)/.exec(status)?.[1]}`);
    stop.abort();
    await ended.catch(() => {});
  }
}

try {
  await demo.ok('up', '--detach', '--timeout', '220s');
  await demo.whole();
  const { user, password } = JSON.parse(await demo.ok('credentials', 'demo', '--format', 'json'));
  const { primary, members } = await demo.status();
  const logins = members.map(({ name, local }) => {
    const [host, port] = local.mysqlAddress.split(':');
    const account = verifyAccount(agentPassword(demo, name));
    return {
      member: name,
      login: { host, port: Number(port), ...account, tls: { mode: 'Required' } },
    };
  });
  const source = logins.find(({ member }) => member === primary);
  const targets = logins.filter(({ member }) => member !== primary);
  const input = { source, targets, load: DEFAULT_VERIFY_LOAD_PERCENT / 100 };
  const client = {
    host: source.login.host,
    port: source.login.port,
    user,
    password,
    database: 'app',
  };
  await prepare(client, LOAD.tableSize);
  const sample = async () => (await run(client, LOAD)) / LOAD.seconds;
  await sample();
  const ratios: number[] = [];
  for (let pair = 0; pair < Number(values.pairs); pair += 1) {
    const rates = { without: 0, with: 0 };
    for (const kind of pair % 2 === 0 ? ['without', 'with'] : ['with', 'without']) {
      await demo.whole();
      rates[kind] = await (kind === 'with' ? whileComparing(input, sample) : sample());
    }
    ratios.push(rates.with / rates.without);
    print(`without: ${rates.without.toFixed(0)} transactions/s; with: ${rates.with.toFixed(0)}`);
  }
  const median = ratios.toSorted((a, b) => a - b)[Math.floor(ratios.length / 2)];
  print(`The comparison costs ${(100 * (1 - median)).toFixed(1)} % (median; target: at most 5 %).`);
} finally {
  await demo.close();
}
