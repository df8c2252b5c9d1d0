/** Which Kubernetes API a data folder belongs to: what one has written the other does not know. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord } from '@radondb/api';
import { DataRefusedError } from '../errors.ts';
import { readJson } from '../files/read-json.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import type { BoxLayout } from './layout.ts';

export type ApiKind = 'own' | 'kube';

/** @throws DataRefusedError when the folder was begun with the other one */
export async function takeApiKind(layout: BoxLayout, wanted: ApiKind): Promise<void> {
  const file = join(layout.api, 'kind.json');
  const value = await readJson(file);
  const begun = existsSync(join(layout.api, 'objects')) ? 'own' : wanted;
  const kept = isRecord(value) && value['api'] === 'kube' ? 'kube' : begun;
  if (kept !== wanted) {
    const how = kept === 'kube' ? 'with --kube' : 'without --kube';
    throw new DataRefusedError(
      `${layout.root} was created ${how}, and its clusters exist only in that Kubernetes API: start it ${how}, ` +
        'or choose another folder with --data. Nothing was changed.',
    );
  }
  await writeFileAtomic(file, `${JSON.stringify({ api: kept })}\n`);
}
