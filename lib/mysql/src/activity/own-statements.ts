/**
 * Digests name no account. The operator's have no default schema and match this pattern, whatever
 * their case. It is valid both in JavaScript and in MySQL.
 */
export const HOUSEKEEPING =
  '^(?:SET|SHOW|FLUSH|DO|KILL|CLONE|INSTALL|COMMIT|ROLLBACK|START|STOP|RESET|CHANGE|PURGE|SELECT [?]$)|@@|`(?:performance_schema|information_schema|mysql|radondb)`';
