import { isUserSchema } from './names.ts';

/**
 * Names the tables whose engine is in `disabled_storage_engines`, which also accepts spaces and two
 * synonyms. It reads only the data dictionary: no table is opened, and no statistics are refreshed.
 */
export const TABLES_OF_DISABLED_ENGINES = `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME, ' (', ENGINE, ')') AS name
  FROM information_schema.TABLES
  WHERE ENGINE <> 'InnoDB' AND ${isUserSchema('TABLE_SCHEMA')} AND FIND_IN_SET(UPPER(ENGINE),
    REPLACE(REPLACE(REPLACE(UPPER(@@disabled_storage_engines), ' ', ''), 'HEAP', 'MEMORY'), 'MERGE', 'MRG_MYISAM'))
  ORDER BY 1`;
