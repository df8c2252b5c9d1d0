import { APPLICATIONS } from './applications.ts';
import { BACKUPS } from './backups.ts';
import { FAULTS } from './faults.ts';
import { LOSSES } from './losses.ts';
import { OPERATIONS } from './operations.ts';
import { SETTINGS } from './settings.ts';
import { SITES } from './sites.ts';
import { UPGRADES } from './upgrades.ts';

/** If several are due, the first one is taken. */
export const ACTIONS = [
  UPGRADES,
  BACKUPS,
  SITES,
  OPERATIONS,
  APPLICATIONS,
  SETTINGS,
  FAULTS,
  LOSSES,
].flat();
