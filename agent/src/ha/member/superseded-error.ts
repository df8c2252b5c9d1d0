/** The request cannot be answered in the state that the cluster is in. */
export class SupersededError extends Error {
  override readonly name = 'SupersededError';
  readonly code = 'REFUSED';
}
