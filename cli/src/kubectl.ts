#!/usr/bin/env -S node --conditions=@radondb/source
/** `kubectl radondb …`: kubectl starts whatever is called kubectl-radondb on PATH. */
import { keepCompiled } from './keep-compiled.ts';

keepCompiled(process.env);
const { start } = await import('./start.ts');
await start('kubectl');
