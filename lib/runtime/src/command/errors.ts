/**
 * An error whose message is meant for the user. Each subclass needs different handling, and the
 * command line maps it to an exit code.
 */
export abstract class CommandError extends Error {
  /** A stable, machine-readable identifier. */
  abstract readonly code: string;
}

/** Another process has locked the data folder. */
export class HeldError extends CommandError {
  override readonly name = 'HeldError';
  readonly code = 'held';
}

/** The cluster or member does not exist, or the local runtime is not running. */
export class NotFoundError extends CommandError {
  override readonly name = 'NotFoundError';
  readonly code = 'not-found';
}

/** The manifest is invalid or conflicts with the clusters in the data folder. */
export class SpecRefusedError extends CommandError {
  override readonly name = 'SpecRefusedError';
  readonly code = 'spec-refused';
}

/** Another process uses a required port. */
export class PortInUseError extends CommandError {
  override readonly name = 'PortInUseError';
  readonly code = 'port-in-use';
}

/** A problem of the machine, such as a full disk, a read-only folder or an unsupported platform. */
export class MachineError extends CommandError {
  override readonly name = 'MachineError';
  readonly code = 'machine';
}

/** The data folder is corrupt, has an unsupported format or contains unrelated files. */
export class DataRefusedError extends CommandError {
  override readonly name = 'DataRefusedError';
  readonly code = 'data-refused';
}

/** The local runtime rejected a request, failed or timed out. */
export class RuntimeFailedError extends CommandError {
  override readonly name = 'RuntimeFailedError';
  readonly code = 'failed';
}

/** The command line, or a file that it names, is invalid. */
export class UsageError extends CommandError {
  override readonly name = 'UsageError';
  readonly code = 'usage';
}

/** The work was refused, has failed or has timed out. The message says which, and what to do. */
export class NotDoneError extends CommandError {
  override readonly name = 'NotDoneError';
  readonly code = 'not-done';
}
