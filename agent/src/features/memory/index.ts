/** Prevents and reports out-of-memory kills of mysqld. */
import type { Feature } from '../../feature.ts';
import { memoryGuard } from './memory-guard.ts';
import { oomKills } from './oom-kills.ts';

export const memory: Feature = { tasks: [memoryGuard(), oomKills()] };
