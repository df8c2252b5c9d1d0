// Preloaded into a process, to log the length of the code that each schema is compiled to.
import { writeSync } from 'node:fs';

globalThis.Function = new Proxy(Function, {
  construct(target, args) {
    writeSync(1, `compiled ${String(args.at(-1)).length}\n`);
    return new target(...args);
  },
});
