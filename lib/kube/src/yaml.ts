/** Parses YAML. The library's own check for duplicate keys compares all pairs of keys in a map. */
import {
  type Document,
  isScalar,
  LineCounter,
  parseAllDocuments,
  parseDocument,
  visit,
  YAMLParseError,
} from 'yaml';

/** With merge keys. Each document has its own `errors`. */
export function parseYamlDocuments(text: string): Document[] {
  const lineCounter = new LineCounter();
  const documents = parseAllDocuments(text, { merge: true, uniqueKeys: false, lineCounter });
  return documents.map((it) => checkKeys(it, lineCounter));
}

/** @throws YAMLParseError */
export function parseYamlValue(text: string): unknown {
  const lineCounter = new LineCounter();
  const document = checkKeys(parseDocument(text, { uniqueKeys: false, lineCounter }), lineCounter);
  if (document.errors[0] !== undefined) throw document.errors[0];
  return document.toJS();
}

function checkKeys(document: Document, lines: LineCounter): Document {
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const key of items.map((it) => it.key).filter(isScalar)) {
        const [start = 0, end = 0] = key.range ?? [];
        if (seen.has(key.value)) {
          const { line, col } = lines.linePos(start);
          const message = `Map keys must be unique at line ${line}, column ${col}`;
          const error = new YAMLParseError([start, end], 'DUPLICATE_KEY', message);
          document.errors.push(Object.assign(error, { linePos: [{ line, col }] }));
        }
        seen.add(key.value);
      }
    },
  });
  document.errors.sort((a, b) => a.pos[0] - b.pos[0]);
  return document;
}
