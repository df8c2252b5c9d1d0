export { type Bundle, bundleProgram } from './bundle.ts';
export { writeBundles } from './cached.ts';
export { AGENT_PROGRAMS, type Program } from './programs.ts';
