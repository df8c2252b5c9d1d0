/** Reads the SQL statements of a file in the language of mysqltest. Text is bytes, as latin1. */

const MAX_INCLUDES = 8;
const BLOCK = /^(perl|write_file|append_file)\b\s*(\S*)\s*(\S*)/;
const SQL =
  /^[\s(]*(select|with|insert|replace|update|delete|create|alter|drop|rename|truncate|set|begin|start\s+transaction|commit|rollback|savepoint|release|call|prepare|execute|deallocate|analyze|optimize|repair|lock|unlock|do|grant|revoke|use|xa)\b/i;

/**
 * Includes are followed, variables with literal values are replaced, and the body of a loop is read
 * once. A condition that needs a server counts as false.
 * @param read returns the text of a file, or undefined
 */
export function sqlOf(path: string, read: (path: string, from: string) => string | undefined) {
  const variables = new Map([
    ['engine', 'InnoDB'],
    ['engine_type', 'InnoDB'],
    ['DEFAULT_ENGINE', 'InnoDB'],
  ]);
  const statements: string[] = [];
  const state = { delimiter: ';' };
  let isResolved = true;
  const expand = (text: string) => {
    isResolved = true;
    return text.replaceAll(/\\([$\\"])|\$(\w+)/g, (_, escaped, name) => {
      if (escaped === undefined && !variables.has(name)) isResolved = false;
      return escaped ?? variables.get(name) ?? '';
    });
  };
  const holds = (condition: string) => {
    const [, not, left, operator, right] = /^(!?)\s*(.*?)(?:\s*(==|!=)\s*(.*))?$/s.exec(condition);
    if (left.startsWith('`')) return false;
    const value = expand(left);
    if (operator === undefined) return (value !== '' && value !== '0') === (not === '');
    return (value === expand(right).replace(/^(["'])(.*)\1$/, '$2')) === (operator === '==');
  };
  const include = (file: string, from: string, depth: number) => {
    let skipped = 0;
    for (const command of commandsOf(read(file, from) ?? '', state)) {
      const [, word = '', rest = ''] = /^(\w+|[{}])\s*(.*)$/s.exec(command) ?? [];
      const name = word.toLowerCase();
      if (name === 'if' || name === 'while') {
        if (skipped > 0 || !holds(rest.replace(/^\(\s*(.*?)\s*\)$/s, '$1'))) skipped += 1;
      } else if (skipped > 0) skipped -= name === '}' ? 1 : 0;
      else if (name === 'source' && depth < MAX_INCLUDES) include(expand(rest), file, depth + 1);
      else if (name === 'let') {
        const [, variable, text = ''] = /^\$?(\w+)\s*=\s*(.*)$/s.exec(rest) ?? [];
        const value = expand(text);
        if (isResolved && !/^(`|query_get_value)/.test(value)) variables.set(variable, value);
        else variables.delete(variable);
      } else {
        isResolved = true;
        const isEvaluated = name === 'eval' || name === 'send_eval';
        const sql = isEvaluated ? expand(rest) : /^(send|query)$/.test(name) ? rest : command;
        if (isResolved && SQL.test(sql)) statements.push(sql);
      }
    }
  };
  include(path, path, 0);
  return statements;
}

function* commandsOf(text: string, state: { delimiter: string }): Generator<string> {
  const line = /\s*(?:#[^\n]*|--[ \t]*([^\n]*)|([{}])|((?:if|while)\s*\([^{]*?\))\s*(?=\{|#))?/y;
  for (let at = 0; at < text.length;) {
    line.lastIndex = at;
    const [matched, dashed, brace, condition] = line.exec(text);
    at += matched.length;
    let command = dashed ?? brace ?? condition;
    if (matched.trim() === '') {
      const end = endOf(text, at, state.delimiter);
      command = text.slice(at, end);
      at = end + state.delimiter.length;
    }
    command = command?.trim() ?? '';
    if (/^delimiter\s/i.test(command)) state.delimiter = command.slice(9).trim();
    else if (BLOCK.test(command)) {
      const [, kind, first, second] = BLOCK.exec(command);
      const end = text.indexOf(`\n${(kind === 'perl' ? first : second) || 'EOF'}`, at);
      at = end < 0 ? text.length : text.indexOf('\n', end + 1) + 1 || text.length;
    } else if (command !== '') yield command;
  }
}

function endOf(text: string, start: number, delimiter: string): number {
  let quote = '';
  for (let at = start; at < text.length; at += 1) {
    const character = text[at];
    if (character === '\\') at += 1;
    else if (quote !== '') quote = character === quote ? '' : quote;
    else if (text.startsWith(delimiter, at)) return at;
    else if ('\'"`'.includes(character)) quote = character;
  }
  return text.length;
}
