/** Configures the Azure SDK from the settings and the credentials. */
import type { ContainerClient } from '@azure/storage-blob';
import { type AzureSettings, CREDENTIAL_FILES } from '@radondb/api/backup';
import { messageOf } from '@radondb/runtime';
import { badKey, type Secret } from './secrets.ts';
import { StoreError } from './store.ts';

const { azureKey: KEY, azureSasToken: SAS } = CREDENTIAL_FILES;
/** BucketStore repeats requests itself, because it must also outlast a rotation of credentials. */
const OPTIONS = { retryOptions: { maxTries: 1 } };

/** The result reads the Secret on every call, and makes a new client when it has changed. */
export async function azureClients(
  settings: AzureSettings,
  secret: Secret | null,
): Promise<() => Promise<ContainerClient>> {
  const { ContainerClient, StorageSharedKeyCredential } = await import('@azure/storage-blob');
  const { account, container, endpoint = `https://${account}.blob.core.windows.net` } = settings;
  const url = `${endpoint.replace(/\/$/, '')}/${container}`;
  if (secret === null) {
    const client = new ContainerClient(url, await workloadIdentity(), OPTIONS);
    return async () => client;
  }
  const create = (key: string, sas: string): ContainerClient => {
    if ((key === '') === (sas === '')) {
      const problem = `The credentialsSecret must have exactly one of the keys ${KEY} and ${SAS}`;
      throw new StoreError('STORE_CREDENTIALS', problem);
    }
    if (sas === '') {
      if (!/^[A-Za-z0-9+/]+=*$/.test(key)) throw badKey(KEY, 'is not an account key');
      return new ContainerClient(url, new StorageSharedKeyCredential(account, key), OPTIONS);
    }
    if (!/^\??\w+=[^\s#?]+$/.test(sas) || !new URLSearchParams(sas).has('sig'))
      throw badKey(SAS, 'is not a SAS token; it must be only the query of a SAS URL');
    return new ContainerClient(`${url}?${sas.replace(/^\?/, '')}`, undefined, OPTIONS);
  };
  let last: { key: string; sas: string; client: ContainerClient } | undefined;
  return async () => {
    const [key, sas] = await Promise.all([secret(KEY), secret(SAS)]);
    if (last?.key !== key || last.sas !== sas) last = { key, sas, client: create(key, sas) };
    return last.client;
  };
}

/** Unlike DefaultAzureCredential, it never falls back to the identity of the node. */
async function workloadIdentity() {
  const injected = ['AZURE_FEDERATED_TOKEN_FILE', 'AZURE_TENANT_ID', 'AZURE_CLIENT_ID'];
  const missing = injected.find((name) => !process.env[name]);
  if (missing !== undefined) {
    const problem = `No credentialsSecret is set, and the pod has no workload identity (${missing} is not set). It needs the label azure.workload.identity/use: "true", and its ServiceAccount the annotation azure.workload.identity/client-id`;
    throw new StoreError('STORE_CREDENTIALS', problem);
  }
  const { WorkloadIdentityCredential } = await import('@azure/identity');
  // AKS sets AZURE_AUTHORITY_HOST. Discovery would also ask the public cloud about that host.
  const identity = new WorkloadIdentityCredential({ disableInstanceDiscovery: true });
  return {
    getToken: (...request: Parameters<typeof identity.getToken>) =>
      identity.getToken(...request).catch((error: unknown) => {
        const [line] = messageOf(error).split(/\r?\n| Trace ID/, 1);
        const problem = `Cannot get a token for the workload identity from Microsoft Entra ID: ${line}`;
        throw new StoreError('STORE_CREDENTIALS', problem);
      }),
  };
}
