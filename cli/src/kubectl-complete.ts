#!/usr/bin/env -S node --conditions=@radondb/source
/**
 * Completion of `kubectl radondb …`: kubectl asks whatever is called kubectl_complete-radondb on PATH. It is the same protocol as that of our
 * own scripts: candidates, one a line, and a last line with a directive.
 * @see https://kubernetes.io/docs/tasks/extend-kubectl/kubectl-plugins/
 */
import { keepCompiled } from './keep-compiled.ts';

keepCompiled(process.env);
const { start } = await import('./start.ts');
await start('kubectl-complete');
