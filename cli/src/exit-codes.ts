import { KubeMissingError, ToolMissingError } from '@radondb/binaries';
import {
  DataRefusedError,
  HeldError,
  MachineError,
  NotFoundError,
  PortInUseError,
  SpecRefusedError,
  UsageError,
} from '@radondb/runtime/command';

export { NotDoneError, UsageError } from '@radondb/runtime/command';

/** What the process ends with. Scripts may rely on these. */
export const EXIT = Object.freeze({
  ok: 0,
  failed: 1,
  usage: 2,
  held: 3,
  notFound: 4,
  portInUse: 5,
  machine: 6,
  dataRefused: 7,
  forbidden: 8,
  connection: 9,
  interrupted: 130,
});

/** Shown below every command's help. */
export const EXIT_CODES_HELP = `
Exit codes:
  0    success
  1    failed or refused, timed out, or doctor found a problem
  2    invalid usage or cluster file
  3    another process holds the data folder
  4    no such cluster, or nothing is running
  5    a port of the cluster is already in use
  6    unmet requirement: no MySQL, no free space, or folder not writable
  7    the data folder is damaged, from a newer version, or not a radondb folder
  8    permission denied by the API server
  9    the API server cannot be reached, or the kubeconfig is invalid
  130  interrupted (Ctrl-C)
  "radondb mysql" exits with the exit code of the mysql client.
`;

/** The API server says that this person may not do it. */
export class ForbiddenError extends Error {
  override readonly name = 'ForbiddenError';
  readonly code = 'forbidden';
}

/** No API server answers, or there is no way of asking one. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
  readonly code = 'connection';
}

/** The command's own exit code says it all: its message was printed, or there is none. */
export class ExitError extends Error {
  override readonly name = 'ExitError';
  readonly code = 'exit';
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`exit ${exitCode}`);
    this.exitCode = exitCode;
  }
}

export function exitCodeOf(error: unknown): number {
  if (error instanceof ExitError) return error.exitCode;
  if (error instanceof UsageError || error instanceof SpecRefusedError) return EXIT.usage;
  if (error instanceof ForbiddenError) return EXIT.forbidden;
  if (error instanceof ConnectionError) return EXIT.connection;
  if (error instanceof HeldError) return EXIT.held;
  if (error instanceof NotFoundError) return EXIT.notFound;
  if (error instanceof PortInUseError) return EXIT.portInUse;
  if (error instanceof MachineError) return EXIT.machine;
  if (error instanceof ToolMissingError || error instanceof KubeMissingError) return EXIT.machine;
  if (error instanceof DataRefusedError) return EXIT.dataRefused;
  return EXIT.failed;
}
