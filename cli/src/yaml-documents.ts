/** Reads YAML as people save it, and as kubectl reads it. */

import { escapeLines } from '@radondb/api/logs';
import { parseYamlDocuments } from '@radondb/kube/yaml';
import { messageOf } from '@radondb/runtime';
import { decodeText, encodingOf } from '@radondb/runtime/text';
import {
  type CreateNodeOptions,
  Document,
  isScalar,
  type SchemaOptions,
  visit,
  type YAMLParseError,
} from 'yaml';
import { UsageError } from './exit-codes.ts';

/** Mistakes that the parser's own message does not name. */
const HINTS: readonly (readonly [RegExp, string])[] = [
  [/^ *\t/, 'is indented with a tab: use spaces'],
  [/^ *\u00a0|^[^#"':]*:\u00a0/, 'has a no-break space: replace it with a plain space'],
  [/^```/, 'is a Markdown fence: remove it'],
];

/** @throws UsageError if the bytes are neither UTF-8 nor UTF-16 */
export function decodeYaml(path: string, bytes: Buffer): string {
  try {
    return decodeText(bytes, { fatal: true });
  } catch (cause) {
    const encoding = encodingOf(bytes).toUpperCase();
    throw new UsageError(`${path} is not valid ${encoding}: save it as UTF-8`, { cause });
  }
}

/** @throws UsageError with lines and columns; `path` is for the messages */
export function parseYaml(path: string, text: string): readonly unknown[] {
  const lines = text.split(/\r\n?|\n/);
  const documents = parseYamlDocuments(lines.join('\n'));
  const errors = documents.flatMap((document) => document.errors);
  if (errors.length > 0) {
    const hints = HINTS.flatMap(([pattern, hint]) => {
      const index = lines.findIndex((line) => pattern.test(line));
      return index < 0 ? [] : [`  ${path}:${index + 1}: this line ${hint}`];
    });
    const problems = [...errors.map((error) => describe(path, error)), ...hints];
    throw new UsageError(`${path} is not YAML:\n${problems.join('\n')}`);
  }
  try {
    return documents.map((document): unknown => document.toJS());
  } catch (cause) {
    // Aliases that expand without end.
    const why = messageOf(cause);
    throw new UsageError(`${path} cannot be read: ${why}`, { cause });
  }
}

function describe(path: string, error: YAMLParseError): string {
  const [start] = error.linePos ?? [];
  const place = start === undefined ? '' : `:${start.line}:${start.col}`;
  const [what = ''] = error.message.split('\n');
  return `  ${path}${place}: ${what.replace(/ at line \d+, column \d+:?$/, '')}`;
}

/** Control characters go into double quotes, where the terminal's escaping keeps their value. */
export function toYaml(value: unknown, options?: CreateNodeOptions & SchemaOptions): string {
  const document = new Document(value, options);
  visit(document, (_key, node) => {
    if (isScalar(node) && typeof node.value === 'string' && escapeLines(node.value) !== node.value)
      node.type = 'QUOTE_DOUBLE';
  });
  return document.toString();
}
