import { printable } from '@radondb/api/logs';
import { Command } from 'commander';
import type { Context } from '../context.ts';
import { type Converted, convert } from '../convert/convert.ts';
import type { Note } from '../convert/old-object.ts';
import { UsageError } from '../exit-codes.ts';
import { readManifestText } from '../manifest-file.ts';
import { parseYaml, toYaml } from '../yaml-documents.ts';

interface Options {
  readonly file: readonly string[];
  readonly migrate?: boolean;
}

export function convertCommand(context: Context): Command {
  return new Command('convert')
    .description('Convert RadonDB MySQL manifests (mysql.radondb.com) to radondb.com/v1')
    .requiredOption(
      '-f, --file <file>',
      'file to convert, or "-" for standard input; can be repeated',
      (file: string, before: readonly string[] | undefined) => [...(before ?? []), file],
    )
    .option('--migrate', 'create NAME-new, which copies and follows the running cluster NAME')
    .addHelpText(
      'after',
      `
The new manifests go to standard output; fields that could not be converted are listed as comments and on standard error.
Nothing is applied:  kubectl radondb convert -f old.yaml > new.yaml, review it, then kubectl apply -f new.yaml
`,
    )
    .action(async ({ file: files, migrate = false }: Options) => {
      const converted: Converted[] = [];
      for (const file of files) converted.push(...convert(await read(file), { migrate }));
      const { terminal } = context;
      for (const { from, notes } of converted)
        for (const note of notes) terminal.err(`${printable(`${from}: ${textOfNote(note)}`)}\n`);
      const objects = converted.flatMap((it) => it.objects);
      if (objects.length === 0)
        throw new UsageError(
          `${files.join(', ')}: found nothing that converts to an object of radondb.com/v1`,
        );
      terminal.out(converted.map(render).join(''));
      terminal.err(
        `${objects.length} ${objects.length === 1 ? 'object' : 'objects'} written. Review them before you apply them.\n`,
      );
    });
}

async function read(file: string): Promise<readonly unknown[]> {
  return parseYaml(file, await readManifestText(file, file === '-' ? process.stdin : undefined));
}

function render({ from, objects, notes }: Converted): string {
  const lines = [
    notes.length === 0 ? `From ${from}.` : `From ${from}. Not carried over as it was:`,
    ...notes.map((note) => `- ${textOfNote(note)}`),
  ];
  const head = lines.map((line) => `# ${printable(line)}\n`).join('');
  if (objects.length === 0) return `---\n${head}`;
  return objects
    .map((object, index) => {
      // kubectl reads YAML 1.1, in which an unquoted ON or no is a boolean.
      const text = toYaml(object, { aliasDuplicateObjects: false, compat: 'yaml-1.1' });
      return `---\n${index === 0 ? head : ''}${text}`;
    })
    .join('');
}

function textOfNote({ field, message }: Note): string {
  return field === '' ? message : `${field}: ${message}`;
}
