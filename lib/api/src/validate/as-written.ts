import { isRecord } from '../record.ts';

const TEXT_MAPS: ReadonlySet<string> = new Set([
  'labels',
  'annotations',
  'podAnnotations',
  'nodeSelector',
]);

/**
 * Normalizes an object from a local YAML file. A key without a value is removed, as the API server
 * does, or becomes an empty string in labels and annotations. An unquoted version or fraction of a
 * CPU becomes a string. A MySQL setting without a value stays, so that validation reports it.
 */
export function asWritten(value: unknown, path = ''): unknown {
  const isText =
    path === '.spec.mysql.version' || (path.endsWith('.cpu') && !Number.isInteger(value));
  if (isText && typeof value === 'number') return String(value);
  if (path === '.spec.mysql.config') return value;
  if (Array.isArray(value)) return value.map((item) => asWritten(item, `${path}[]`));
  if (!isRecord(value)) return value;
  const isTextMap = TEXT_MAPS.has(path.slice(path.lastIndexOf('.') + 1));
  const entries = Object.entries(value).flatMap(([key, inner]): [string, unknown][] => {
    if (inner !== null) return [[key, asWritten(inner, `${path}.${key}`)]];
    if (path === '' && key === 'spec') return [[key, {}]];
    return isTextMap ? [[key, '']] : [];
  });
  return Object.fromEntries(entries);
}
