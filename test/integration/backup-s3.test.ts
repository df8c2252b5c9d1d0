import { randomUUID } from 'node:crypto';
import { after } from 'node:test';
import { openStore } from '@radondb/agent/backup/store/open-store';
import { testStoreContract } from '../../agent/test/backup/store-contract.ts';
import { startMinio, withoutMinio } from '../support/minio.ts';

const minio = withoutMinio ? null : await startMinio();
after(() => minio?.stop());

testStoreContract(
  async (t) => {
    const store = await openStore(
      { s3: { ...minio.settings.s3, prefix: randomUUID() } },
      minio.mounts,
    );
    t.after(() => store.close());
    return store;
  },
  { skip: withoutMinio },
);
