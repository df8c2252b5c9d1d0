/** For commands that read the local store when no member is left to do it. */
export { inspectPlan, inspectStatements } from '@radondb/backup/restore/inspect';
