/** The environment that an agent inherits, without npm's variables and this process's options. */
export function agentEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept = Object.entries(env).filter(
    ([name]) => !/^npm_/i.test(name) && name !== 'NODE_OPTIONS' && name !== 'INIT_CWD',
  );
  // Without the limit, each thread of the worker pool would keep its own arena of freed memory.
  return { ...Object.fromEntries(kept), MALLOC_ARENA_MAX: '2' };
}
