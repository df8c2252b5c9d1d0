/** Reports tables that a member cannot serve or has cloned without their rows. */
import type { Feature } from '../../feature.ts';
import { disabledEngines } from './disabled-engines.ts';
import { emptiedTables } from './emptied-tables.ts';

export const tableChecks: Feature = { tasks: [emptiedTables, disabledEngines] };
