const CAPACITY = 2_000;

/** A cache for the results of a pure function. It is cleared when it is full. */
export function memo<Value>(): {
  get(key: string): Value | undefined;
  set(key: string, value: Value): void;
} {
  const values = new Map<string, Value>();
  return {
    get: (key) => values.get(key),
    set(key, value) {
      if (values.size >= CAPACITY) values.clear();
      values.set(key, value);
    },
  };
}
