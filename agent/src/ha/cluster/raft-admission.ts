import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';

export interface RaftCaller {
  readonly id: number;
  readonly instance: string | undefined;
  readonly socket: Socket;
}

type Rule = (caller: RaftCaller) => Promise<boolean>;

/** Lets the agent decide who may connect to raft, which is opened before the agent exists. */
export class RaftAdmission {
  /** Identifies this process to its peers, in raft and in API calls. */
  readonly instance: string;
  /** Connections wait until this is called. */
  open: (rule: Rule) => void = () => {};
  readonly #rule = new Promise<Rule>((resolve) => {
    this.open = resolve;
  });
  /** Closes all connections to and from a peer. `openRaft` sets it. */
  disconnect: (raftId: number) => void = () => {};

  constructor(clusterId: string) {
    this.instance = `${clusterId}/${randomUUID()}`;
  }

  readonly admit = async (caller: RaftCaller): Promise<boolean> => await (await this.#rule)(caller);
}
