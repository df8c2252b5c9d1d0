/** Each run has a folder with a unique name, so results of several machines are merged by copying. */
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { type Attempt, OUTCOMES } from './verdict.ts';

const INDEX = 'results.jsonl';

/** Writes the log first, so that every result has one. `attempt.log` is its name in the folder. */
export async function saveAttempt(run: string, attempt: Attempt, output: string): Promise<void> {
  await mkdir(run, { recursive: true });
  await writeFile(join(run, attempt.log), output);
  await appendFile(join(run, INDEX), `${JSON.stringify(attempt)}\n`);
}

/** Reads the runs at any depth. @throws Error for a damaged line, which may have been a failure */
export async function readAttempts(folder: string): Promise<Attempt[]> {
  const attempts: Attempt[] = [];
  const names = existsSync(folder) ? await readdir(folder, { recursive: true }) : [];
  for (const name of names.filter((it) => basename(it) === INDEX)) {
    const file = join(folder, name);
    const lines = (await readFile(file, 'utf8')).split('\n');
    for (const [index, line] of lines.entries()) {
      const attempt = parseAttempt(line);
      // A kill can leave an incomplete last line.
      if (attempt === null && index === lines.length - 1) continue;
      if (attempt === null)
        throw new Error(`Line ${index + 1} of ${file} is not a test result. Repair or delete it.`);
      attempts.push({ ...attempt, log: join(dirname(file), attempt.log) });
    }
  }
  return attempts;
}

function parseAttempt(line: string): Attempt | null {
  try {
    const it = JSON.parse(line) as Attempt;
    const isValid =
      OUTCOMES.includes(it.outcome) &&
      [it.name, it.commit, it.variables, it.log].every((text) => typeof text === 'string') &&
      [it.seed, it.durationMs, Date.parse(it.endedAt)].every(Number.isFinite);
    return isValid ? it : null;
  } catch {
    return null;
  }
}
