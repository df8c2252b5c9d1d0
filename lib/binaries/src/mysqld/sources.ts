/** Where MySQL is downloaded from, and in which order. */
import { parseImageReference } from '../registry/reference.ts';
import { fetchFromDebian } from './from-debian.ts';
import { fetchFromImage } from './from-image.ts';
import { installSeries } from './series.ts';
import { ToolMissingError } from './tool-missing-error.ts';
import type { FetchContext } from './types.ts';

const DEFAULT_SOURCES = 'debian,conda,docker.io/library/mysql';

export type Source = {
  readonly name: string;
  /** Puts a server into the cache, or throws the reason why it cannot. */
  readonly fetch: (context: FetchContext) => Promise<void>;
};

/** @throws ToolMissingError if RADONDB_MYSQL_SOURCES is malformed */
export function sourcesOf(env: NodeJS.ProcessEnv): Source[] {
  const list = env['RADONDB_MYSQL_SOURCES'] || DEFAULT_SOURCES;
  if (list === 'none') return [];
  return list.split(',').map((entry, index) => {
    const name = entry.trim();
    if (name === 'debian') return { name, fetch: fetchFromDebian };
    if (name === 'conda') return { name, fetch: fetchFromConda };
    const image = parseImageReference(name);
    if (image !== null) return { name, fetch: (context) => fetchFromImage(image, context) };
    // The entry is not quoted, because it may have a password.
    throw new ToolMissingError({
      code: 'env-unusable',
      problem: `Entry ${index + 1} of RADONDB_MYSQL_SOURCES is not valid`,
      remedy: 'Use debian, conda or an image such as registry.example.com/library/mysql.',
    });
  });
}

const SERIES = '8.4';
const PROGRESS_EVERY_MS = 5_000;

/** The conda client verifies the digests and honors the proxy variables. */
async function fetchFromConda(context: FetchContext): Promise<void> {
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
