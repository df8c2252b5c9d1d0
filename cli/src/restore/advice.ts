/** Makes the commands that the operator and the planner suggest work where this command runs. Pure. */
import type { RestoreFrom } from '@radondb/api/v1';
import { quote } from '@radondb/runtime/command';
import type { KubeAccess } from '../kube/connect.ts';

/**
 * They know neither the context, the kubeconfig nor the data folder, so their commands would act on
 * a namesake in another Kubernetes cluster. Nor do they know the key that the user has passed.
 */
export function forHere(
  text: string,
  { command, place, namespace }: Pick<KubeAccess, 'command' | 'place' | 'namespace'>,
  { identitySecret }: Pick<RestoreFrom, 'identitySecret'> = {},
): string {
  return text.replaceAll(
    /"kubectl radondb (restore|separate) (\S+) -n (\S+) ([^"]*)"/g,
    (whole, verb: string, name: string, its: string, options: string) => {
      if (its !== namespace) return whole;
      const lacksKey = verb === 'restore' && !options.includes('--identity-secret');
      const key = lacksKey && identitySecret ? ` --identity-secret ${quote(identitySecret)}` : '';
      return `"${command} ${verb} ${name}${place} ${options}${key}"`;
    },
  );
}
