import { readFile } from 'node:fs/promises';
import { messageOf } from '@radondb/runtime';
import { type CommandResult, firstLine, runCommand } from '../command.ts';
import type { KubePart } from './parts.ts';

/** A program's version, or a human-readable reason why it cannot be used. */
export type Inspection =
  { readonly ok: true; readonly version: string } | { readonly ok: false; readonly reason: string };

// A cold cache on a slow disk needs seconds; a hung wrapper script must not hang the search.
const TIMEOUT_MS = 20_000;

/** Runs the program and checks its version. Throws only when aborted. */
export async function inspectPart(
  part: KubePart,
  file: string,
  signal: AbortSignal | undefined,
): Promise<Inspection> {
  try {
    const { code, stdout, stderr } =
      part.versionArgs === null
        ? await buildInformation(file, part.module)
        : await runCommand({ file, args: part.versionArgs }, { signal, timeoutMs: TIMEOUT_MS });
    if (code !== 0) {
      return { ok: false, reason: `it exits with ${code ?? 'a signal'}: ${firstLine(stderr)}` };
    }
    const version = /\d+\.\d+\.\d+/.exec(stdout)?.[0];
    if (version === undefined) {
      return { ok: false, reason: `it prints no version: ${firstLine(stdout)}` };
    }
    if (isOlder(version, part.oldest)) {
      return { ok: false, reason: `it is ${version}, older than ${part.oldest}` };
    }
    return { ok: true, version };
  } catch (error) {
    signal?.throwIfAborted();
    return { ok: false, reason: `it does not start: ${messageOf(error)}` };
  }
}

/** Reads a module's version as `go version -m` does: Go embeds a line `MODULE<tab>VERSION`. */
async function buildInformation(file: string, module: string): Promise<CommandResult> {
  const program = await readFile(file);
  const start = program.indexOf(`\t${module}\tv`);
  const stdout = start < 0 ? '' : program.toString('latin1', start, program.indexOf('\n', start));
  return { code: 0, stdout, stderr: '' };
}

/** Whether `1.9.3` comes before `1.34`; a part that is absent counts as 0. */
export function isOlder(version: string, oldest: string): boolean {
  return version.localeCompare(oldest, 'en', { numeric: true }) < 0;
}
