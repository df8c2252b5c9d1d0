import { type KubeObject, valueAt } from '../object.ts';
import { badRequest } from '../status-error.ts';

export type Matcher = (object: KubeObject) => boolean;

type Labels = Readonly<Record<string, string>>;

const REQUIREMENT =
  /^(?:(?<absent>!)\s*)?(?<key>[A-Za-z0-9._/-]+)\s*(?:(?<op>==|=|!=|in\b|notin\b|>|<)\s*(?<value>\([^)]*\)|[A-Za-z0-9._-]*))?$/;

/**
 * Parses a selector such as `a=b,c!=d,e in (f,g),!h`.
 * @throws StatusError 400 if it is malformed
 */
export function parseLabelSelector(text: string): (labels: Labels) => boolean {
  // Commas inside parentheses belong to a set.
  const parts = text.split(/,(?![^(]*\))/).map((part) => part.trim());
  const checks = parts.filter((part) => part !== '').map(labelRequirement);
  return (labels) => checks.every((check) => check(labels));
}

function labelRequirement(text: string): (labels: Labels) => boolean {
  const groups = REQUIREMENT.exec(text)?.groups;
  if (groups === undefined) {
    throw badRequest(
      `unable to parse requirement: found '${text}', expected: KEY, KEY=VALUE, KEY in (VALUE,…)`,
    );
  }
  const { absent, key = '', op, value = '' } = groups;
  if (op === undefined) return (labels) => (absent === undefined) === Object.hasOwn(labels, key);
  const values = value.startsWith('(')
    ? value
        .slice(1, -1)
        .split(',')
        .map((one) => one.trim())
    : [value.trim()];
  const isIn = (labels: Labels) =>
    Object.hasOwn(labels, key) && values.includes(labels[key] as string);
  if (op === '!=' || op === 'notin') return (labels) => !isIn(labels);
  if (op === '>') return (labels) => Number(labels[key]) > Number(values[0]);
  if (op === '<') return (labels) => Number(labels[key]) < Number(values[0]);
  return isIn;
}

/**
 * Parses a selector such as `metadata.name=x,status.phase!=y`.
 * @throws StatusError 400 if it is malformed or a field is not selectable
 */
export function parseFieldSelector(
  text: string,
  selectable: (field: string) => readonly string[] | undefined,
  unknown: (field: string) => string,
): Matcher {
  const checks = text
    .split(/(?<!\\),/)
    .filter((part) => part !== '')
    .map((part) => {
      const match = /^(.*?)(==|=|!=)(.*)$/.exec(part);
      if (match === null)
        throw badRequest(`invalid selector: '${text}'; can't understand '${part}'`);
      const [, field = '', op, raw = ''] = match;
      const path = selectable(field);
      if (path === undefined) throw badRequest(unknown(field));
      const wanted = raw.replace(/\\(.)/g, '$1');
      return (object: KubeObject) =>
        (String(valueAt(object, path) ?? '') === wanted) === (op !== '!=');
    });
  return (object) => checks.every((check) => check(object));
}
