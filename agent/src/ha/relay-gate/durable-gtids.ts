/** Tells an observation which received transactions are on the disk, without a long wait (I8). */
import { EMPTY_GTIDS, type GtidSet, intersectGtids } from '@radondb/api/gtid';
import type { RelayGate } from './gate.ts';

const WAIT_MS = 100;

export class DurableGtids {
  #last: { readonly admission: symbol; readonly gtids: GtidSet } | null = null;
  #slowSyncs = 0;

  /**
   * Call it before the received transactions are read, and pass them to the result. If the receiver
   * has restarted since a sync, the same transactions may be in a new, unsynced relay log.
   */
  beforeRead(gate: RelayGate): (retrieved: GtidSet) => Promise<GtidSet> {
    const { admission } = gate;
    return async (retrieved) => {
      if (this.#slowSyncs === 0) {
        const record = (): void => {
          this.#last = { admission, gtids: retrieved };
        };
        // The gate reports a failure itself.
        await this.#waitBriefly(gate.sync().then(record, () => {}));
      }
      const last = this.#last;
      return last?.admission === gate.admission
        ? intersectGtids(retrieved, last.gtids)
        : EMPTY_GTIDS;
    };
  }

  #waitBriefly(syncing: Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#slowSyncs += 1;
        void syncing.then(() => (this.#slowSyncs -= 1));
        resolve();
      }, WAIT_MS);
      void syncing.then(() => resolve(clearTimeout(timer)));
    });
  }
}
