/** The messages between the agent and a worker. The first one to the worker is its input. */
export type FromWorker =
  | { readonly kind: 'message'; readonly value: unknown }
  | { readonly kind: 'result'; readonly value: unknown }
  | { readonly kind: 'failure'; readonly code: string; readonly message: string };

export interface ToWorker {
  readonly value: unknown;
}
