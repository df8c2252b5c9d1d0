import type { KubeClient } from '@radondb/kube';
import type { DataFolderLayout } from '../data-folder/layout.ts';
import type { ToolProgress } from '../tools.ts';

/** The data folder to which `radondb up` applies a file. */
export interface Target {
  readonly layout: DataFolderLayout;
  readonly client: KubeClient;
  readonly env: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: ToolProgress) => void;
}
