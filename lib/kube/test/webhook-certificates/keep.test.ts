import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SILENT } from '../../../../webhook/src/log.ts';
import { keepCertificates } from '../../src/webhook-certificates/keep.ts';
import { DEFAULT_CERTIFICATE_TIMES } from '../../src/webhook-certificates/times.ts';
import { MemoryStore } from './memory-store.ts';

/** Resolves when the store has come to hold what is asked for. */
function whenStored(store: MemoryStore, condition: () => boolean): Promise<void> {
  return new Promise((resolve) => {
    store.afterWrite = () => {
      if (condition()) resolve();
    };
  });
}

describe('keepCertificates', () => {
  it('issues certificates, repairs overwritten bundles, survives a failure and stops on abort', async () => {
    const store = new MemoryStore();
    const stop = new AbortController();
    const warnings: string[] = [];
    const isTrusted = (): boolean => ![...store.bundles.values()].includes('');
    // The first write meets an API server that is down.
    store.beforeWrite = () => {
      store.beforeWrite = () => undefined;
      throw new Error('connection refused');
    };
    const made = whenStored(store, isTrusted);
    const kept = keepCertificates({
      store,
      wishes: { names: ['localhost'], times: DEFAULT_CERTIFICATE_TIMES },
      now: Date.now,
      signal: stop.signal,
      checkMs: 5,
      log: { ...SILENT, warn: (_fields, message) => warnings.push(message) },
    });
    await made;
    assert.deepEqual(warnings, ['cannot issue or renew the webhook certificates; retrying']);
    const mended = whenStored(store, isTrusted);
    store.bundles.set('mutating', '');
    await mended;
    stop.abort();
    await kept;
  });

  it('promptly updates configurations that are applied after it has started', async () => {
    const store = new MemoryStore([]);
    const stop = new AbortController();
    const read = store.readBundles.bind(store);
    const hasLooked = new Promise<void>((resolve) => {
      store.readBundles = async () => {
        if (store.secret !== null) setImmediate(resolve);
        return await read();
      };
    });
    const kept = keepCertificates({
      store,
      wishes: { names: ['localhost'], times: DEFAULT_CERTIFICATE_TIMES },
      now: Date.now,
      signal: stop.signal,
      log: SILENT,
    });
    await hasLooked;
    const isTrusted = whenStored(store, () => ![...store.bundles.values()].includes(''));
    store.bundles.set('mutating', '');
    store.bundles.set('validating', '');
    await isTrusted;
    stop.abort();
    await kept;
  });
});
