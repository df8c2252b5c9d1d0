/** The agent's check of a migration's source, which `radondb migrate check` runs on this machine. */
export { checkSource } from '@radondb/migration/check/check-source';
