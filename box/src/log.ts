import { dropUnwritable } from '@radondb/api';
import { loggedErr, loggedError } from '@radondb/runtime';
import { type Logger, pino } from 'pino';

const UNWRITTEN_BYTES = 1024 ** 2;

/** The box's own log, in the form of the agents' so that both can be read together. */
export function createBoxLog(file: string, { sync = false } = {}): Logger {
  const output = pino.destination({
    ...{ dest: file, append: true, sync, mkdir: true, mode: 0o600 },
    maxLength: UNWRITTEN_BYTES,
  });
  // That there can be no file is an error of whoever begins, and told at once or instead of "ready".
  if (sync) dropUnwritable(output);
  else output.once('ready', () => dropUnwritable(output));
  const err = pino.stdSerializers.wrapErrorSerializer(loggedErr);
  return pino({ name: 'box', base: {}, serializers: { err, error: loggedError } }, output);
}
