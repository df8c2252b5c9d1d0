import { mkdirSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { dropUnwritable } from '@radondb/api';
import { loggedErr, loggedError } from '@radondb/runtime';
import { type Logger, pino } from 'pino';

const UNWRITTEN_BYTES = 1024 ** 2;

/** Creates the log of the local runtime. It has the agents' format, so the logs can be merged. */
export function createRuntimeLog(file: string, { sync = false } = {}): Logger {
  // pino would open the file in the background, and throw if the process exits before that.
  mkdirSync(dirname(file), { recursive: true });
  const dest = openSync(file, 'a', 0o600);
  const output = dropUnwritable(pino.destination({ dest, sync, maxLength: UNWRITTEN_BYTES }));
  const err = pino.stdSerializers.wrapErrorSerializer(loggedErr);
  return pino({ name: 'box', base: {}, serializers: { err, error: loggedError } }, output);
}
