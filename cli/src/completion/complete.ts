/**
 * What can stand where the cursor is: commands, options, names of clusters and members, formats. Answers as cobra's `__complete` does, so that
 * kubectl and our own shell scripts read the same: one candidate a line, then `:4` (no file names) or `:0` (file names are fine).
 */
import type { Argument, Command, Option } from 'commander';
import type { Context } from '../context.ts';
import { getCluster, listClusters } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import type { KubeOptions } from '../kube/kube-options.ts';
import { CREDENTIAL_FORMATS } from '../output/credential-formats.ts';
import { STATUS_FORMATS } from '../output/status-format.ts';
import { SHELLS } from './scripts.ts';

const NO_FILES = ':4\n';
const FILES = ':0\n';
/** Whoever presses the tab key does not wait longer. Milliseconds. */
const ANSWER_WITHIN_MS = 3_000;

/** @param words those after the program, the last one being what is under the cursor, perhaps empty */
export async function complete(
  context: Context,
  program: Command,
  words: readonly string[],
): Promise<string> {
  const current = words.at(-1) ?? '';
  const before = words.slice(0, -1);
  const command = program.commands.find((it) => it.name() === before[0]);
  if (command === undefined) {
    const commands = before.length === 0 ? program.commands : [];
    return answer(
      current,
      commands.map((it) => [it.name(), it.description()]),
    );
  }
  if (command.commands.length > 0) return await complete(context, command, words.slice(1));
  const typed = readWords(command, before.slice(1));
  if (typed.awaits !== null) return await ofOption(context, typed.awaits, typed, current);
  if (current.startsWith('-')) {
    const options = optionsOf(command).filter((it) => !it.hidden && it.long != null);
    return answer(
      current,
      options.map((it) => [it.long ?? '', it.description]),
    );
  }
  const argument = command.registeredArguments[typed.values.length];
  return await ofArgument(context, argument, typed, current);
}

/** A subcommand also takes the options of its group. */
function optionsOf({ options, parent }: Command): readonly Option[] {
  return [...options, ...(parent?.parent ? parent.options : [])];
}

interface Typed {
  readonly values: readonly string[];
  readonly options: Partial<KubeOptions> & { readonly file?: string };
  /** The option whose value is under the cursor. */
  readonly awaits: Option | null;
}

function readWords(command: Command, words: readonly string[]): Typed {
  const values: string[] = [];
  const options: Record<string, unknown> = {};
  let awaits: Option | null = null;
  for (const word of words) {
    if (awaits !== null) {
      options[awaits.attributeName()] = word;
      awaits = null;
      continue;
    }
    if (!word.startsWith('-')) {
      values.push(word);
      continue;
    }
    const [flag = '', value] = word.split('=', 2);
    const option = optionsOf(command).find((it) => it.long === flag || it.short === flag);
    if (option === undefined || option.isBoolean()) continue;
    if (value === undefined) awaits = option;
    else options[option.attributeName()] = value;
  }
  return { values, options, awaits };
}

async function ofOption(
  context: Context,
  option: Option,
  typed: Typed,
  current: string,
): Promise<string> {
  switch (option.attributeName()) {
    case 'output':
      return answer(current, plain(STATUS_FORMATS));
    case 'format':
      return answer(current, plain(CREDENTIAL_FORMATS));
    case 'to':
    case 'member':
      return answer(current, plain(await members(context, typed)));
    case 'kubeconfig':
    case 'file':
    case 'data':
      return FILES;
    default:
      return NO_FILES;
  }
}

async function ofArgument(
  context: Context,
  argument: Argument | undefined,
  typed: Typed,
  current: string,
): Promise<string> {
  switch (argument?.name() ?? '') {
    case 'name':
      return answer(current, plain(await clusters(context, typed)));
    case 'member':
      return answer(current, plain(await members(context, typed)));
    case 'file':
      return FILES;
    case 'shell':
      return answer(current, plain(SHELLS));
    default:
      return NO_FILES;
  }
}

async function clusters(context: Context, { options }: Typed): Promise<readonly string[]> {
  return await quietly(context, options, async (access) =>
    (await listClusters(access, access.namespace)).map(({ metadata }) => metadata.name),
  );
}

async function members(context: Context, { values, options }: Typed): Promise<readonly string[]> {
  const [name] = values;
  if (name === undefined) return [];
  return await quietly(context, options, async (access) =>
    ((await getCluster(access, name)).status?.members ?? []).map((member) => member.name),
  );
}

/** Nothing is said when nothing can be found out: a person is in the middle of a line. */
async function quietly(
  context: Context,
  options: Typed['options'],
  ask: (access: KubeAccess) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  try {
    const { connectKube } = await import('../kube/connect.ts');
    const soon = { ...options, requestTimeout: ANSWER_WITHIN_MS };
    using access = await connectKube(context, soon, false);
    return await ask(access);
  } catch {
    return [];
  }
}

function plain(names: readonly string[]): readonly (readonly [string, string])[] {
  return names.map((name) => [name, '']);
}

function answer(current: string, found: readonly (readonly [string, string])[]): string {
  const lines = found
    .filter(([word]) => word.startsWith(current))
    .map(([word, what]) => (what === '' ? `${word}\n` : `${word}\t${what}\n`));
  return `${lines.join('')}${NO_FILES}`;
}
