#!/usr/bin/env -S node --conditions=@radondb/source
import { keepCompiled } from './keep-compiled.ts';

keepCompiled(process.env);
const { start } = await import('./start.ts');
await start('main');
