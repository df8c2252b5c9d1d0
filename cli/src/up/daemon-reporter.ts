import type { ClusterView } from '@radondb/local-runtime';
import type { Reporter } from './reporter.ts';

/** Tells the waiting command what it shows, as long as that one listens. */
export function daemonReporter(): Reporter {
  let page: string | null = null;
  return {
    progress: (text) => tell({ type: 'progress', text }),
    update: (views, url, awaited) => {
      if (url !== null && url !== page) tell({ type: 'page', url });
      page = url;
      tell({ type: 'views', views, awaited });
    },
    note: () => {},
    end: () => {},
  };
}

/** Nobody listening is no error: the command has got what it waited for. */
export function tell(message: DaemonMessage): void {
  if (process.connected) process.send?.(message, undefined, {}, () => {});
}

/** What a detached local runtime tells the command that started it, while that one waits. */
export type DaemonMessage =
  | { readonly type: 'progress'; readonly text: string }
  | {
      readonly type: 'views';
      readonly views: readonly ClusterView[];
      readonly awaited: readonly string[];
    }
  | { readonly type: 'page'; readonly url: string }
  | { readonly type: 'failed'; readonly exitCode: number; readonly message: string };

export function isDaemonMessage(value: unknown): value is DaemonMessage {
  return typeof value === 'object' && value !== null && 'type' in value;
}
