/**
 * Records whether a data folder uses the built-in API server (`own`) or kube-apiserver (`kube`).
 * Neither can read the objects that the other has stored.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord } from '@radondb/api';
import { DataRefusedError } from '@radondb/runtime/command';
import { readJson } from '../files/read-json.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import type { DataFolderLayout } from './layout.ts';

export type ApiKind = 'own' | 'kube';

/** @throws DataRefusedError if the folder was created with the other API server */
export async function takeApiKind(layout: DataFolderLayout, wanted: ApiKind): Promise<void> {
  const file = join(layout.api, 'kind.json');
  const value = await readJson(file);
  const detected = existsSync(join(layout.api, 'objects')) ? 'own' : wanted;
  const actual = isRecord(value) && value['api'] === 'kube' ? 'kube' : detected;
  if (actual !== wanted) {
    const how = actual === 'kube' ? 'with --kube' : 'without --kube';
    throw new DataRefusedError(
      `${layout.root} was created ${how}, and its clusters exist only in that Kubernetes API: start it ${how}, ` +
        'or choose another folder with --data. Nothing was changed.',
    );
  }
  await writeFileAtomic(file, `${JSON.stringify({ api: actual })}\n`);
}
