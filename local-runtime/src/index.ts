export { clusterNames, readAppliedSpec } from './cluster/applied.ts';
export { readLastStatus } from './cluster/cluster-files.ts';
export {
  type ClusterView,
  type MemberView,
  reasonsNotReady,
} from './cluster/cluster-view.ts';
export { readCredentials } from './cluster/credentials.ts';
export { readLocalState } from './cluster/local-state.ts';
export { upgradeWarnings } from './cluster/upgrade-warnings.ts';
export { connectRuntime, type RuntimeClient } from './control/client.ts';
export { originalOf } from './data-folder/identity.ts';
export {
  clusterLayout,
  type DataFolderLayout,
  dataFolderLayout,
  defaultDataFolder,
  memberLayout,
} from './data-folder/layout.ts';
export { findHolder, heldMessage } from './data-folder/lock.ts';
export { isDataFolder, openDataFolder } from './data-folder/open.ts';
export { lastLines } from './kubelet/agent-log.ts';
export { type LogLine, parseLogLine } from './kubelet/plain-log-line.ts';
export { endAll, waitForEnd } from './processes/end-processes.ts';
export { endOrphans, findOrphans } from './processes/orphans.ts';
export type { LocalRuntime, RuntimeOptions } from './runtime.ts';
export { startRuntime } from './start-runtime.ts';
export { findTools, type ToolProgress } from './tools.ts';
