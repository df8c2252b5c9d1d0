import { installSeries } from './series.ts';
import type { FetchContext } from './types.ts';

const SERIES = '8.4';
const PROGRESS_EVERY_MS = 5_000;

/** The conda client verifies the digests and honors the proxy variables. */
export async function fetchFromConda(context: FetchContext): Promise<void> {
  const { series = SERIES, onProgress } = context;
  if (series !== SERIES) throw new Error(`This source provides only MySQL ${SERIES}`);
  const startedAt = performance.now();
  // The clients have no common format for progress.
  const timer = setInterval(() => {
    const seconds = Math.round((performance.now() - startedAt) / 1_000);
    onProgress({ step: 'download', detail: `${SERIES} from conda-forge (${seconds} s)` });
  }, PROGRESS_EVERY_MS);
  const problem = await installSeries(SERIES, context).finally(() => clearInterval(timer));
  if (problem !== null) throw new Error(problem);
}
