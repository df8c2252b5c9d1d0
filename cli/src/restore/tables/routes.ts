/** How the command reaches the running cluster and the scratch cluster. */
import { IN_USE, type Login, localName } from '@radondb/api';
import { isConflict, isNotFound } from '@radondb/kube';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { aborted, messageOf } from '@radondb/runtime';
import type { Wanted } from '@radondb/transfer/names';
import {
  type FullView,
  openFullView,
  READING,
  type Scope,
  WRITING,
} from '@radondb/transfer/session';
import {
  type Request,
  type RestorePorts,
  type RestoreRecord,
  type Route,
  scratchGone,
  UnreachableError,
} from '@radondb/transfer/tables';
import type { Context } from '../../context.ts';
import { getIfExists } from '../../kube/agent.ts';
import { asCluster } from '../../kube/clusters.ts';
import type { KubeAccess } from '../../kube/connect.ts';
import { mergePatch } from '../../kube/field-manager.ts';
import type { KubeOptions } from '../../kube/kube-options.ts';
import { isTransient } from '../../kube/patient-look.ts';
import { connectToPrimary } from '../../transfer/connection.ts';
import { withEndpoint } from '../../with-endpoint.ts';
import { definerOpener } from './definers.ts';

const PATIENCE_MS = 120_000;

export interface CommandRoute extends Route {
  readonly login: Login;
  view(wanted: readonly Wanted[]): Promise<FullView>;
}

export class Routes {
  readonly #context: Context;
  readonly #options: KubeOptions;
  readonly #access: KubeAccess;
  readonly #live: string;

  constructor(context: Context, options: KubeOptions, access: KubeAccess, live: string) {
    this.#context = context;
    this.#options = options;
    this.#access = access;
    this.#live = live;
  }

  /** In Kubernetes, it leads to the pod that is the primary now. */
  async to(cluster: string): Promise<CommandRoute> {
    const { isLocal, namespace } = this.#access;
    const name = isLocal ? localName({ namespace, name: cluster }) : cluster;
    const release = new AbortController();
    let held = Promise.resolve();
    const login = await new Promise<Login>((resolve, reject) => {
      held = withEndpoint(this.#context, this.#options, { name, endpoint: 'primary' }, (it) => {
        resolve(it);
        return aborted(release.signal);
      }).catch(reject);
    });
    const isLive = cluster === this.#live;
    const openDefiner = definerOpener(this.#access, cluster, login);
    const view = (wanted: readonly Wanted[]): Promise<FullView> =>
      openFullView({
        openApplication: () => connectToPrimary(login),
        openInternal: openDefiner,
        privileges: isLive ? WRITING : READING,
        scopes: async () => wanted.flatMap((it) => scopesOf(it, isLive)),
      });
    return {
      ...{ login, view, openDefiner },
      open: async (wanted) => (await view(wanted ? [wanted] : [])).session,
      async [Symbol.asyncDispose]() {
        release.abort();
        await held;
      },
    };
  }

  /** For a restore that runs in this process. */
  ports(
    { scratch }: Request,
    own: {
      readonly signal: AbortSignal;
      readonly memory: RestoreRecord | undefined;
      readonly mayPatch: boolean;
    },
  ): RestorePorts {
    const access = this.#access;
    const unreachable = (error: unknown): never => {
      throw new UnreachableError(messageOf(error));
    };
    const passing = (error: unknown): never => {
      if (isTransient(error)) unreachable(error);
      throw error;
    };
    return {
      ...own,
      patienceMs: PATIENCE_MS,
      isUnattended: false,
      route: async (cluster) => {
        const route = await this.to(cluster).catch(unreachable);
        return {
          ...route,
          open: (it) => route.open(it).catch(passing),
          openDefiner: () => route.openDefiner().catch(passing),
        };
      },
      async readCluster(name) {
        const found = await getIfExists(access, MYSQL_CLUSTERS, name).catch(passing);
        return found === undefined ? null : asCluster(found);
      },
      async markScratch(value) {
        if (!own.mayPatch) return;
        const patch = { metadata: { uid: scratch.uid, annotations: { [IN_USE]: value } } };
        await mergePatch(access, MYSQL_CLUSTERS, scratch.name, patch).catch((error: unknown) => {
          if (isNotFound(error) || isConflict(error)) throw scratchGone(scratch.name);
          passing(error);
        });
      },
    };
  }
}

/** A table in any schema can have a foreign key to one that is replaced. */
function scopesOf({ schema, tables, toSchema, overwrite }: Wanted, isLive: boolean): Scope[] {
  if (isLive) return [overwrite ? [] : [toSchema]];
  return tables?.map((it) => [schema, it]) ?? [[schema]];
}
