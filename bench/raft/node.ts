// Ours as one process of a cluster of three: its log in files, TCP between them, defaults
// everywhere. The twin of peers/hashicorp.go; orders come as JSON lines on stdin.   node
// --conditions=@radondb/source bench/raft/node.ts --id 1 --dir DIR --peers
// 1=host:port,2=host:port,…
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { Raft, type Transport } from '../../raft/src/index.ts';
import { FileLog, TcpTransport } from '../../raft/src/node/index.ts';

interface Order {
  readonly do: 'load' | 'counters';
  readonly window: number;
  readonly payload: number;
  readonly ms: number;
}

const { values } = parseArgs({
  options: {
    id: { type: 'string', default: '1' },
    dir: { type: 'string', default: '' },
    peers: { type: 'string', default: '' },
  },
});
const id = Number(values.id);
const clusterId = '5b0f8a52-61a5-4b0e-8a35-0d6f1f8c7a11';
const members = values.peers.split(',').map((peer) => {
  const at = peer.indexOf('=');
  return { id: Number(peer.slice(0, at)), address: peer.slice(at + 1) };
});
const own = members.find((member) => member.id === id)?.address ?? '';
const [host = '', port = ''] = own.split(':');
const say = (value: object): void => void process.stdout.write(`${JSON.stringify(value)}\n`);

let messages = 0;
/** Counts what is sent. */
function counted(inner: Transport): Transport {
  return {
    start: (identity, handlers) => inner.start(identity, handlers),
    setPeers: (peers) => inner.setPeers(peers),
    send: (outgoing) => {
      messages += 1;
      return inner.send(outgoing);
    },
    peer: (peer) => inner.peer(peer),
    close: () => inner.close(),
  };
}

const log = await FileLog.open({ directory: values.dir, clusterId, nodeId: id });
let applied = 0;
const raft = await Raft.open({
  id,
  clusterId,
  log,
  transport: counted(await TcpTransport.listen({ host, port: Number(port) })),
  stateMachine: {
    apply: () => {
      applied += 1;
      return applied;
    },
    snapshot: () => new Uint8Array(0),
    restore: () => undefined,
  },
  bootstrap: { members },
});
void raft.failed.then((error) => {
  process.stderr.write(`${error.message}\n`);
  process.exit(1);
});
raft.watch((event) => {
  if (event.type !== 'leadership') return;
  if (event.role === 'leader') say({ event: 'leader' });
  else if (event.leader !== null) say({ event: 'follows' });
});
say({ event: 'ready' });

function percentile(sorted: Float64Array, fraction: number): number {
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * fraction))] ?? 0;
}

async function load({ window, payload, ms }: Order): Promise<object> {
  const data = new Uint8Array(payload).fill(7);
  const took: number[] = [];
  let failed = 0;
  const started = performance.now();
  const until = started + ms;
  const client = async (): Promise<void> => {
    for (let now = performance.now(); now < until;) {
      const began = now;
      try {
        await raft.propose(data);
        now = performance.now();
        took.push(now - began);
      } catch {
        failed += 1;
        await new Promise((resolve) => setTimeout(resolve, 1));
        now = performance.now();
      }
    }
  };
  await Promise.all(Array.from({ length: window }, client));
  const seconds = (performance.now() - started) / 1000;
  const sorted = Float64Array.from(took).sort();
  return {
    event: 'load',
    commits: took.length,
    failed,
    seconds,
    p50Ms: percentile(sorted, 0.5),
    p99Ms: percentile(sorted, 0.99),
  };
}

for await (const line of createInterface({ input: process.stdin })) {
  const order = JSON.parse(line) as Order;
  if (order.do === 'load') say(await load(order));
  else say({ event: 'counters', fsyncs: log.fsync.count, messages });
}
