/** Part of `npm run lint`. */
import { globSync, readFileSync } from 'node:fs';
import { allowedImports, importProblems } from './rules.ts';

const read = (path: string): string => readFileSync(path, 'utf8');
const sources = new Map(globSync('{*,lib/*}/src/**/*.ts').map((path) => [path, read(path)]));
const problems = importProblems(sources, allowedImports(read('ARCHITECTURE.md')));
for (const problem of problems) process.stderr.write(`${problem}\n`);
process.exitCode = problems.length === 0 ? 0 : 1;
