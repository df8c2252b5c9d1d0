export { main } from '@radondb/migration/worker';
