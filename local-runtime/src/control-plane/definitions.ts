/** Installs the operator's CRDs, RBAC objects, webhooks and policies from its manifests. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { KubeClient, ObjectToWrite, Resource } from '@radondb/kube';
import { parse, parseAllDocuments } from 'yaml';

const MANAGER = 'radondb-box';
const ESTABLISHED_WITHIN_MS = 30_000;
const POLL_MS = 50;
const DEFINITIONS: Resource = {
  group: 'apiextensions.k8s.io',
  version: 'v1',
  plural: 'customresourcedefinitions',
  kind: 'CustomResourceDefinition',
  namespaced: false,
};

const ADMISSION = 'admissionregistration.k8s.io';
const RBAC = 'rbac.authorization.k8s.io';

/** The API group and scope of each kind in the manifests, apart from CRDs. */
const KNOWN: Readonly<Record<string, readonly [group: string, namespaced: boolean]>> = {
  ValidatingWebhookConfiguration: [ADMISSION, false],
  MutatingWebhookConfiguration: [ADMISSION, false],
  ValidatingAdmissionPolicy: [ADMISSION, false],
  ValidatingAdmissionPolicyBinding: [ADMISSION, false],
  Namespace: ['', false],
  ServiceAccount: ['', true],
  ClusterRole: [RBAC, false],
  ClusterRoleBinding: [RBAC, false],
  Role: [RBAC, true],
  RoleBinding: [RBAC, true],
};

/** @throws Error that names the file */
function resourceOf(kind: string, file: string): Resource {
  const [group, namespaced] = KNOWN[kind] ?? [];
  if (group === undefined || namespaced === undefined)
    throw new Error(`${file}: ${kind} is not expected here`);
  const plural = `${kind.toLowerCase().replace(/y$/, 'ie')}s`;
  return { group, version: 'v1', plural, kind, namespaced };
}

/** Installs the controller's namespace, service account, roles and bindings. */
export async function installRbac(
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

/** Installs the CRDs in `folder` and waits until they are established. */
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
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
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
  // kube-apiserver returns null until the first condition is set.
  const conditions = status?.conditions ?? [];
  return conditions.some((it) => it.type === 'Established' && it.status === 'True');
}

/**
 * Installs the webhook configurations and policies, with a local URL instead of the Service.
 * @param folder contains `webhook-configuration.yaml` and `webhook-deletion-policy.yaml`
 * @param webhook the base URL and CA of the webhook server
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
