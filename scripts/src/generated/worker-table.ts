/** The agent's workers are the files named NAME.worker.ts. The bundler needs a static list of them. */
import { globSync } from 'node:fs';
import { basename } from 'node:path';

export function renderWorkerTable(agentSource: string): string {
  const rows = globSync('**/*.worker.ts', { cwd: agentSource })
    .map((path) => `  ['${basename(path, '.worker.ts')}', () => import('./${path}')],\n`)
    .sort();
  return `// Generated from the files named NAME.worker.ts by npm run generate.

/** Each module exports \`main\`. Only the one that runs is loaded. */
export const WORKERS = [
${rows.join('')}] as const;
`;
}
