/** Finds and runs etcd-io/raft's data-driven suites. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { ConfChangeEnvironment } from './conf-change-suite.ts';
import { type Directive, type FileResult, runFile } from './datadriven.ts';
import { InteractionEnvironment } from './interaction.ts';
import { executeQuorum } from './quorum-suite.ts';
import { Templates } from './templates.ts';
import { fetchUpstream, upstreamTemplates } from './upstream.ts';

/** `name` is `SUITE/FILE`. */
export type SuiteFile = { readonly name: string; readonly text: string };

export type Suites = {
  readonly directory: string;
  readonly files: readonly SuiteFile[];
  readonly templates: string;
};

const SUITES = ['quorum', 'confchange', 'interaction'] as const;
const TEMPLATES = 'log-templates.tsv';

/** The suites in `RAFT_SUITE_DIR`, or else those of the pinned release. */
export function findSuites(env: NodeJS.ProcessEnv): Suites | { readonly reason: string } {
  const given = env['RAFT_SUITE_DIR'];
  if (given) {
    const missing = [...SUITES, TEMPLATES].filter((name) => !existsSync(path.join(given, name)));
    if (missing.length > 0)
      throw new Error(`RAFT_SUITE_DIR must contain ${missing.join(', ')}, but ${given} does not.`);
    const files = SUITES.flatMap((suite) => filesOf(suite, path.join(given, suite)));
    return {
      directory: given,
      files,
      templates: readFileSync(path.join(given, TEMPLATES), 'utf8'),
    };
  }
  const upstream = fetchUpstream(env);
  if ('reason' in upstream) return upstream;
  const { directory } = upstream;
  const files = SUITES.flatMap((suite) =>
    filesOf(suite, path.join(directory, suite === 'interaction' ? '' : suite, 'testdata')),
  );
  return { directory, files, templates: upstreamTemplates(directory) };
}

function filesOf(suite: string, directory: string): SuiteFile[] {
  const names = readdirSync(directory).filter((it) => !it.startsWith('.') && !it.endsWith('~'));
  if (names.length === 0) throw new Error(`${directory} contains no test file.`);
  return names.sort().map((name) => ({
    name: path.join(suite, name),
    text: readFileSync(path.join(directory, name), 'utf8'),
  }));
}

function environment(suite: string, templates: string): (directive: Directive) => string {
  if (suite === 'quorum') return executeQuorum;
  if (suite === 'confchange') {
    const changes = new ConfChangeEnvironment();
    return (directive) => changes.execute(directive);
  }
  const interaction = new InteractionEnvironment(new Templates(templates));
  return (directive) => interaction.execute(directive);
}

export function runSuiteFile({ name, text }: SuiteFile, templates: string): FileResult {
  return runFile(name, text, environment(path.dirname(name), templates));
}
