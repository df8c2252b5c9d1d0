/** Runs `spec.initSql` in a new cluster. */
import type { Feature } from '../../feature.ts';
import { runInitSql } from './init-sql.ts';

export const initSql: Feature = { tasks: [runInitSql] };
