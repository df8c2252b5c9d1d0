/** When a voter cannot connect to the primary, checks whether it could replicate from another voter. */
import { currentPrimaryTerm } from '../../core/cluster-log.ts';
import type { MemberContext } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { otherVoters } from '../peer-reports.ts';
import { sourceOf } from '../replication/source.ts';
import { isElected } from '../roles.ts';

/** A receiver is briefly disconnected in every change of primary. */
const FIRST_ROUND = 3;
/** Five seconds. These logins are audited. */
const EVERY_ROUNDS = 10;

export class CutOffCheck {
  readonly #context: MemberContext;
  #rounds = 0;

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** Call it after each observation. */
  run(): void {
    const { cluster, config, observed, replicaState, server } = this.#context;
    const isDisconnected =
      observed.observation?.receiver === 'CONNECTING' &&
      liveEpoch(replicaState.following, server) === cluster.state.epoch &&
      cluster.state.config.voters.includes(config.member) &&
      !isElected(this.#context);
    this.#rounds = isDisconnected ? this.#rounds + 1 : 0;
    if (!isDisconnected) observed.recordCutOff(undefined);
    else if (this.#rounds % EVERY_ROUNDS === FIRST_ROUND) void this.#check();
  }

  async #check(): Promise<void> {
    const { cluster, observed } = this.#context;
    const primary = currentPrimaryTerm(cluster.state)?.primary;
    const others = otherVoters(this.#context).filter((name) => name !== primary);
    const answers = await Promise.all(others.map((name) => this.#reaches(name).catch(() => false)));
    if (this.#rounds > 0) observed.recordCutOff(answers.includes(true) ? 'primary' : 'all');
  }

  async #reaches(name: string): Promise<boolean> {
    const { host, port } = sourceOf(this.#context, { primary: name });
    const outcome = await this.#context.logins?.asReplica({ host, port });
    return outcome?.kind !== 'unanswered' && outcome?.kind !== 'refused';
  }
}
