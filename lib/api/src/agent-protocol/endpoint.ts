/** Who calls an agent, as the common name of the client certificate says. */
export type CallerKind = 'member' | 'operator' | 'proxy';

/** One row of `AGENT_ENDPOINTS`. */
export interface Endpoint {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly callers: readonly CallerKind[];
  /** Parses the JSON body of the request. Absent: the request has no body. */
  readonly request?: (value: unknown) => object;
  /** Parses the JSON body of the answer. Absent: the answer is 204 No Content. */
  readonly answer?: (value: unknown) => object;
  /** The handler writes the response itself, and no client method is generated. */
  readonly streams?: true;
  /** A member may send it again when a kept connection turns out to be closed. */
  readonly idempotent?: true;
  /** How long a member waits for the answer unless its caller says otherwise. @default 2000 */
  readonly timeoutMs?: number | ((request: never) => number);
}
