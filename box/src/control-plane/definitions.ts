/** What the product brings to a Kubernetes API: its CustomResourceDefinitions, webhooks and policies, from our manifests. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { KubeClient, ObjectToWrite, Resource } from '@radondb/kube';
import { parse, parseAllDocuments } from 'yaml';

const MANAGER = 'radondb-box';
const ESTABLISHED_WITHIN_MS = 30_000;
const LOOK_MS = 50;
const DEFINITIONS: Resource = {
  group: 'apiextensions.k8s.io',
  version: 'v1',
  plural: 'customresourcedefinitions',
  kind: 'CustomResourceDefinition',
  namespaced: false,
};

const ADMISSION = 'admissionregistration.k8s.io';
const RIGHTS = 'rbac.authorization.k8s.io';

/** Everything else that is applied, by kind: its group, and whether it is in a namespace. */
const KNOWN: Readonly<Record<string, readonly [group: string, namespaced: boolean]>> = {
  ValidatingWebhookConfiguration: [ADMISSION, false],
  MutatingWebhookConfiguration: [ADMISSION, false],
  ValidatingAdmissionPolicy: [ADMISSION, false],
  ValidatingAdmissionPolicyBinding: [ADMISSION, false],
  Namespace: ['', false],
  ServiceAccount: ['', true],
  ClusterRole: [RIGHTS, false],
  ClusterRoleBinding: [RIGHTS, false],
  Role: [RIGHTS, true],
  RoleBinding: [RIGHTS, true],
};

/** @throws Error that names the file */
function resourceOf(kind: string, file: string): Resource {
  const [group, namespaced] = KNOWN[kind] ?? [];
  if (group === undefined || namespaced === undefined)
    throw new Error(`${file}: ${kind} is not expected here`);
  const plural = `${kind.toLowerCase().replace(/y$/, 'ie')}s`;
  return { group, version: 'v1', plural, kind, namespaced };
}

/** Who the controller is and what it may do, as a cluster has it. */
export async function installRights(
  client: KubeClient,
  folder: string,
  signal: AbortSignal,
): Promise<void> {
  const files = (await readdir(folder)).filter((it) =>
    /^controller-(service-account|(cluster-)?role(-binding)?)\.yaml$/.test(it),
  );
  for (const file of ['namespace.yaml', ...files.toSorted()])
    await applyFile(client, join(folder, file), signal);
}

async function applyFile(
  client: KubeClient,
  file: string,
  signal: AbortSignal,
  change: (object: ObjectToWrite) => ObjectToWrite = (object) => object,
): Promise<void> {
  for (const document of parseAllDocuments(await readFile(file, 'utf8'))) {
    const object = change(document.toJS() as ObjectToWrite);
    const options = { signal, fieldManager: MANAGER, force: true };
    await client.apply(resourceOf(object.kind, file), object, options);
  }
}

/** Resolves when the kinds of the files in `folder` can be used. */
export async function installDefinitions(
  client: KubeClient,
  folder: string,
  signal: AbortSignal,
): Promise<void> {
  const files = (await readdir(folder)).filter((it) => it.endsWith('.yaml')).toSorted();
  const names: string[] = [];
  for (const file of files) {
    const object = parse(await readFile(join(folder, file), 'utf8')) as ObjectToWrite;
    await client.apply(DEFINITIONS, object, { signal, fieldManager: MANAGER, force: true });
    names.push(object.metadata.name);
  }
  const until = performance.now() + ESTABLISHED_WITHIN_MS;
  for (const name of names) {
    while (!(await isEstablished(client, name, signal))) {
      signal.throwIfAborted();
      if (performance.now() > until) throw new Error(`the definition ${name} is not established`);
      await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
    }
  }
}

async function isEstablished(
  client: KubeClient,
  name: string,
  signal: AbortSignal,
): Promise<boolean> {
  const status = (await client.get(DEFINITIONS, { name }, { signal }))['status'] as
    | { readonly conditions?: readonly { readonly type: string; readonly status: string }[] | null }
    | undefined;
  // kube-apiserver writes null before it has written any.
  const conditions = status?.conditions ?? [];
  return conditions.some((it) => it.type === 'Established' && it.status === 'True');
}

/**
 * The webhooks and policies as a cluster has them; only the way to the webhook is another.
 *
 * @param folder with `webhook-configuration.yaml` and `webhook-deletion-policy.yaml`
 * @param webhook where it listens, without a path
 */
export async function installAdmission(
  client: KubeClient,
  folder: string,
  webhook: { readonly url: string; readonly caPem: string },
  signal: AbortSignal,
): Promise<void> {
  for (const file of ['webhook-configuration.yaml', 'webhook-deletion-policy.yaml'])
    await applyFile(client, join(folder, file), signal, (it) => withAddress(it, webhook));
}

interface WebhookEntry {
  readonly clientConfig: { readonly service?: { readonly path?: string } };
}

function withAddress(
  object: ObjectToWrite,
  { url, caPem }: { readonly url: string; readonly caPem: string },
): ObjectToWrite {
  const webhooks = object['webhooks'] as readonly WebhookEntry[] | undefined;
  if (webhooks === undefined) return object;
  const caBundle = Buffer.from(caPem).toString('base64');
  return {
    ...object,
    webhooks: webhooks.map((webhook) => ({
      ...webhook,
      clientConfig: { url: `${url}${webhook.clientConfig.service?.path ?? ''}`, caBundle },
    })),
  };
}
