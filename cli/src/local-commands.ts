/** The operator words its advice for Kubernetes. For a local cluster, it has to name the data folder. */
import type { ClusterView, DataFolderLayout } from '@radondb/local-runtime';
import { commandName } from '@radondb/runtime/command';
import { type Context, dataArgument } from './context.ts';

type Environment = Pick<Context, 'env'>;

export function withLocalCommands(
  text: string,
  context: Environment,
  layout: DataFolderLayout,
): string {
  return text.replaceAll(
    /(?:kubectl )?\bradondb ((?:separate|restore|reset-passwords|scale|switchover|resume|up(?= --detach -f)|(?:backup )?verify) [a-z\d-]+)/g,
    (_, command: string) => `${commandName()} ${command}${dataArgument(context, layout)}`,
  );
}

export function withLocalAdvice(
  view: ClusterView,
  context: Environment,
  layout: DataFolderLayout,
): ClusterView {
  const { status } = view.cluster;
  if (status?.conditions === undefined) return view;
  const conditions = status.conditions.map((it) => ({
    ...it,
    message: withLocalCommands(it.message, context, layout),
  }));
  return { ...view, cluster: { ...view.cluster, status: { ...status, conditions } } };
}
