/** What the endpoint knows from the agent. All consumers share it, so their number adds no queries. */
import { EventEmitter, once } from 'node:events';
import { containsGtids, type GtidSet, parseGtidSet } from '@radondb/api/gtid';
import type { FromEndpoint, Situation, ToEndpoint } from './messages.ts';

/** The shortest time between two readings of the watermark. It adds to a consumer's latency. */
const READ_EVERY_MS = 25;

export class AgentView {
  situation: Situation = {
    kind: 'situation',
    accounts: [],
    members: [],
    purged: '',
    tlsVersions: '',
    consumers: [],
  };
  /** B1: transactions that no failover can undo. Null until the agent has confirmed any. */
  watermark: GtidSet | null = null;
  readonly send: (message: FromEndpoint) => void;
  readonly #messages = new EventEmitter().setMaxListeners(0);
  #isAsking = false;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(send: (message: FromEndpoint) => void) {
    this.send = send;
  }

  hear(message: ToEndpoint): void {
    if (message.kind === 'situation') this.situation = message;
    else {
      this.#isAsking = false;
      if (message.gtids !== null) this.watermark = parseGtidSet(message.gtids);
    }
    this.#messages.emit(message.kind, message);
  }

  async nextSituation(signal: AbortSignal): Promise<void> {
    await once(this.#messages, 'situation', { signal });
  }

  hasCommitted(gtids: GtidSet): boolean {
    return this.watermark !== null && containsGtids(this.watermark, gtids);
  }

  /** @returns whether the agent could confirm a watermark */
  async readWatermark(signal: AbortSignal): Promise<boolean> {
    if (!this.#isAsking) {
      this.#isAsking = true;
      const ask = (): void => {
        this.#askedAtMs = performance.now();
        this.send({ kind: 'read-watermark' });
      };
      setTimeout(ask, Math.max(0, this.#askedAtMs + READ_EVERY_MS - performance.now()));
    }
    const [answer] = await once(this.#messages, 'watermark', { signal });
    return (answer as Extract<ToEndpoint, { kind: 'watermark' }>).gtids !== null;
  }
}
