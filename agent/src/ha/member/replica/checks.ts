/** Checks the replication channel after each observation, and has it restarted if it is wrong. */
import { currentPrimaryTerm } from '../../core/cluster-log.ts';
import type { MemberContext } from '../context.ts';
import { DataChecks, requestForReplicationError } from '../repair/checks.ts';

export class ReplicaChecks {
  readonly #context: MemberContext;
  readonly #onChange: () => void;
  readonly #data: DataChecks;
  #receiverOffRounds = 0;
  #silencedRounds = 0;

  constructor(context: MemberContext, onChange: () => void) {
    this.#context = context;
    this.#onChange = onChange;
    this.#data = new DataChecks(context, onChange);
  }

  run(): void {
    const { cluster, config, replicaState, observed } = this.#context;
    const seen = observed.observation;
    const current = currentPrimaryTerm(cluster.state);
    if (seen === null || current === null) return;
    this.#receiverOffRounds =
      seen.receiver === 'OFF' || !seen.applierRunning ? this.#receiverOffRounds + 1 : 0;
    if (seen.applierError !== null || seen.receiverError !== null) {
      this.#context.findings.report({
        type: 'ReplicationHealthy',
        status: 'False',
        reason: seen.applierError !== null ? 'ApplierStopped' : 'ReceiverStopped',
        message: `${config.member}: ${seen.applierError ?? seen.receiverError ?? ''}; retrying`,
      });
    } else this.#context.findings.clear('ReplicationHealthy');
    // Semi-sync was enabled manually. The receiver would acknowledge after reconnecting (I2).
    if (seen.semiSync.replicaEnabled && replicaState.following?.acknowledging === false) {
      replicaState.invalidateChannel();
      this.#onChange();
      return;
    }
    // Semi-sync was disabled manually. After reconnecting, the receiver would not acknowledge, and
    // commits could block. Wait for a second observation, because the first may predate the
    // channel.
    const isSilenced =
      !seen.semiSync.replicaEnabled && replicaState.following?.acknowledging === true;
    this.#silencedRounds = isSilenced ? this.#silencedRounds + 1 : 0;
    if (this.#silencedRounds > 1) {
      this.#silencedRounds = 0;
      replicaState.invalidateChannel();
      this.#onChange();
      return;
    }
    // Moving the receiver behind a new gate keeps the relay log only while the applier runs (I5).
    if (seen.applierRunning && this.#context.server.relayLog.retryGate()) {
      replicaState.invalidateChannel();
      this.#onChange();
      return;
    }
    this.#data.run(current);
    if (this.#receiverOffRounds < 2) return;
    this.#receiverOffRounds = 0;
    requestForReplicationError(this.#context, seen);
    replicaState.invalidateChannel();
    this.#onChange();
  }
}
