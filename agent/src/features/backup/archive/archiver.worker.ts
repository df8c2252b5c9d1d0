export { main } from '@radondb/backup/archiver-worker';
