/**
 * One client operation in a history. Without an outcome, it may have taken effect at any time after
 * its invocation, or never.
 */
export interface Operation<Input, Output> {
  readonly input: Input;
  /** Null while the outcome is unknown. */
  readonly outcome: { readonly output: Output; readonly at: number } | null;
  readonly invokedAt: number;
}

/** The sequential specification of an object. States with the same `key` are equal. */
export interface Model<State, Input, Output> {
  readonly initial: State;
  /** Returns the next state, or null if `output` is impossible. An unknown output is undefined. */
  readonly apply: (state: State, input: Input, output: Output | undefined) => State | null;
  readonly key: (state: State) => string;
  /** Partitions the history into independent parts, such as keys, which are checked separately. */
  readonly part?: (input: Input) => string;
}

/** The result of `checkLinearizability`. It is `unknown` if the search exceeded `maxSteps`. */
export type Verdict = 'linearizable' | 'not-linearizable' | 'unknown';

interface Call<Input, Output> {
  readonly operation: Operation<Input, Output>;
  readonly bit: bigint;
}

interface TimelineEvent<Input, Output> {
  readonly call: Call<Input, Output>;
  readonly isReturn: boolean;
  previous: TimelineEvent<Input, Output> | null;
  next: TimelineEvent<Input, Output> | null;
  /** For an invocation, the matching return event. */
  end: TimelineEvent<Input, Output> | null;
}

function unlink<I, O>(event: TimelineEvent<I, O>): void {
  if (event.previous !== null) event.previous.next = event.next;
  if (event.next !== null) event.next.previous = event.previous;
}

function relink<I, O>(event: TimelineEvent<I, O>): void {
  if (event.next !== null) event.next.previous = event;
  if (event.previous !== null) event.previous.next = event;
}

/**
 * Returns the sentinel head of a linked list of invocations and returns, in time order. On a tie,
 * invocations come first, so that the operations count as concurrent.
 */
function timeline<I, O>(operations: readonly Operation<I, O>[]): TimelineEvent<I, O> {
  const events: { readonly at: number; readonly event: TimelineEvent<I, O> }[] = [];
  for (const [i, operation] of operations.entries()) {
    const call = { operation, bit: 1n << BigInt(i) };
    const links = { previous: null, next: null };
    const { outcome, invokedAt } = operation;
    const end: TimelineEvent<I, O> | null =
      outcome === null ? null : { call, isReturn: true, ...links, end: null };
    events.push({ at: invokedAt, event: { call, isReturn: false, ...links, end } });
    if (outcome !== null && end !== null) events.push({ at: outcome.at, event: end });
  }
  events.sort((a, b) => a.at - b.at || Number(a.event.isReturn) - Number(b.event.isReturn));
  const first = events[0]?.event.call;
  const head = { call: first, isReturn: false, previous: null, next: null, end: null };
  let last = head as TimelineEvent<I, O>;
  for (const { event } of events) {
    event.previous = last;
    last.next = event;
    last = event;
  }
  return head as TimelineEvent<I, O>;
}

function checkPart<State, I, O>(
  operations: readonly Operation<I, O>[],
  model: Model<State, I, O>,
  budget: { steps: number },
): Verdict {
  const head = timeline(operations);
  const tried = new Set<string>();
  const done: { readonly event: TimelineEvent<I, O>; readonly before: State }[] = [];
  let remaining = operations.filter(({ outcome }) => outcome !== null).length;
  let state = model.initial;
  let linearized = 0n;
  let at = head.next;
  while (remaining > 0 && at !== null) {
    budget.steps -= 1;
    if (budget.steps < 0) return 'unknown';
    const { operation, bit } = at.call;
    if (!at.isReturn) {
      const next = model.apply(state, operation.input, operation.outcome?.output);
      const key = next === null ? '' : `${(linearized | bit).toString(36)} ${model.key(next)}`;
      if (next === null || tried.has(key)) {
        at = at.next;
        continue;
      }
      tried.add(key);
      done.push({ event: at, before: state });
      state = next;
      linearized |= bit;
      unlink(at);
      if (at.end !== null) {
        unlink(at.end);
        remaining -= 1;
      }
      at = head.next;
      continue;
    }
    // An operation returned before it could be linearized, so backtrack.
    const undone = done.pop();
    if (undone === undefined) return 'not-linearizable';
    const { event, before } = undone;
    state = before;
    linearized &= ~event.call.bit;
    if (event.end !== null) {
      relink(event.end);
      remaining += 1;
    }
    relink(event);
    at = event.next;
  }
  return 'linearizable';
}

/**
 * Checks whether some sequential order of the operations satisfies the model and respects real
 * time. It uses Wing and Gong's search with Lowe's memoization. `maxSteps` bounds the search over
 * all parts, and defaults to 1,000,000.
 */
export function checkLinearizability<State, Input, Output>(
  history: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  options: { readonly maxSteps?: number } = {},
): Verdict {
  const parts = new Map<string, Operation<Input, Output>[]>();
  for (const operation of history) {
    const part = model.part?.(operation.input) ?? '';
    const list = parts.get(part);
    if (list === undefined) parts.set(part, [operation]);
    else list.push(operation);
  }
  const budget = { steps: options.maxSteps ?? 1_000_000 };
  let verdict: Verdict = 'linearizable';
  for (const operations of parts.values()) {
    const found = checkPart(operations, model, budget);
    if (found === 'not-linearizable') return found;
    if (found === 'unknown') verdict = found;
  }
  return verdict;
}
