import { isTrue, localName } from '@radondb/api';
import type { ClusterView, DataFolderLayout } from '@radondb/local-runtime';
import type { Context } from '../context.ts';
import { clusterLines } from '../output/cluster-table.ts';
import { createScreen } from '../output/screen.ts';
import { connectHelp } from './connect-help.ts';

/** Shows a person how the start goes and what runs. */
export interface Reporter {
  progress(text: string): void;
  update(views: readonly ClusterView[], page: string | null, awaited: readonly string[]): void;
  /** Something that stays on the screen. */
  note(text: string): void;
  /** Leaves what is shown as it is. */
  end(): void;
}

export function areReady(views: readonly ClusterView[], awaited: readonly string[]): boolean {
  return awaited.every((name) =>
    views.some(({ cluster }) => localName(cluster.metadata) === name && isTrue(cluster, 'Ready')),
  );
}

/** A cluster that has just started has had no time for its first backup. */
function linesOf(
  { cluster, ...view }: ClusterView,
  terminal: Context['terminal'],
): readonly string[] {
  const conditions = (cluster.status?.conditions ?? []).filter((it) => it.reason !== 'NoBackup');
  const status = { ...cluster.status, conditions };
  return clusterLines({ ...view, cluster: { ...cluster, status } }, terminal);
}

/** A view that is written anew in its place. */
export function liveReporter(context: Context, layout: DataFolderLayout, footer: string): Reporter {
  const { terminal } = context;
  const screen = createScreen(terminal);
  return {
    progress: (text) => screen.show([text]),
    update: (views, page) => {
      const blocks = views.flatMap((view) => [
        ...linesOf(view, terminal),
        '',
        ...(isTrue(view.cluster, 'Available')
          ? [...connectHelp(context, layout, view, page), '']
          : []),
      ]);
      screen.show([...blocks, terminal.paint('dim', footer)]);
    },
    note: (text) => {
      screen.end();
      terminal.err(`${text}\n`);
    },
    end: () => screen.end(),
  };
}

const PROGRESS_EVERY_MS = 2_000;
const NORMAL_STATES = new Set([
  'starting',
  'closed',
  'catching-up',
  'following',
  'promoting',
  'primary',
]);

/** Plain lines for logs and pipes: each only when something changed. */
export function plainReporter(context: Context, layout: DataFolderLayout): Reporter {
  const { terminal } = context;
  let lastProgress = '';
  let lastProgressAtMs = 0;
  let wasReady = false;
  const states = new Map<string, string>();
  const say = (text: string): void => terminal.out(`${text}\n`);
  const sayMembers = (view: ClusterView): boolean => {
    let changed = false;
    for (const { name, role, state, why } of view.cluster.status?.members ?? []) {
      // Its process has just been started: no news.
      if (state === 'unreachable' && !states.has(name) && !isFailed(view, name)) continue;
      // What is being waited for is news while it starts; later only the state is.
      const key = `${role} ${state}${wasReady ? '' : ` ${withoutNumbers(why)}`}`;
      if (states.get(name) === key) continue;
      states.set(name, key);
      changed = true;
      if (!wasReady) say(`${name}: ${stateText(state, why)}`);
    }
    return changed;
  };
  const stalls = new Map<string, string>();
  const sayStall = ({ cluster: { metadata, status } }: ClusterView): void => {
    const stall = status?.conditions?.find((it) => it.type === 'Stalled' && it.status === 'True');
    if (stall === undefined || stalls.get(metadata.name) === withoutNumbers(stall.message)) return;
    stalls.set(metadata.name, withoutNumbers(stall.message));
    say(`${metadata.name}: ${stall.message} (${stall.reason})`);
  };
  return {
    progress: (text) => {
      const now = performance.now();
      const isSameStep = withoutNumbers(text) === withoutNumbers(lastProgress);
      if (isSameStep && now - lastProgressAtMs < PROGRESS_EVERY_MS) return;
      if (text === lastProgress) return;
      lastProgress = text;
      lastProgressAtMs = now;
      say(text);
    },
    update: (views, page, awaited) => {
      const changed = views.map(sayMembers).some(Boolean);
      if (!wasReady) views.forEach(sayStall);
      const isReady = views.length > 0 && areReady(views, awaited);
      const show = isReady ? !wasReady || changed : wasReady && changed;
      if (show) for (const view of views) say(linesOf(view, terminal).join('\n'));
      if (isReady && !wasReady) {
        for (const view of views.filter(({ cluster }) => isTrue(cluster, 'Ready')))
          say(connectHelp(context, layout, view, page).join('\n'));
        wasReady = true;
      }
    },
    note: say,
    end: () => {},
  };
}

/** In the states of a normal start, `why` already says what the member is doing. */
function stateText(state: string, why: string): string {
  if (why === '') return state;
  return NORMAL_STATES.has(state) ? why : `${state}, ${why}`;
}

function isFailed(view: ClusterView, member: string): boolean {
  return view.members.some((it) => it.name === member && it.agentFailed);
}

function withoutNumbers(text: string): string {
  return text.replace(/\d+(\.\d+)?/g, '#');
}
