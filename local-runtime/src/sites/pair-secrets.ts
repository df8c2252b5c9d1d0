/** Writes the Secrets that two sites must agree on: the link's keys and the application account. */
import { randomBytes } from 'node:crypto';
import { credentialsSecretName, FORMER_KEYS_FILE, LINK_FILES } from '@radondb/api';
import { NEXT_PASSWORD } from '@radondb/api/v1';
import { credentialsSecret, newPassword } from '@radondb/controller';
import {
  type CallOptions,
  isNotFound,
  type KubeClient,
  type ObjectToWrite,
  secretData,
  unless,
} from '@radondb/kube';
import { SECRETS } from '@radondb/kube/resources';
import { issueAuthority, issueLeaf, readCertificate } from '@radondb/kube/x509';

export interface PairedSite {
  readonly client: KubeClient;
  readonly call: CallOptions;
  readonly namespace: string;
  readonly cluster: string;
  readonly site: string;
  readonly secretName: string;
}

type Texts = Readonly<Record<string, string>>;

/**
 * The CA signs two certificates, one for each site, and its key is not kept. Only the peer can
 * therefore present a certificate that a site accepts.
 */
export async function issueLinkKeys(one: string, other: string): Promise<readonly [Texts, Texts]> {
  const authority = await issueAuthority(`radondb link ${one} ${other}`.slice(0, 64));
  const sharedKey = randomBytes(32).toString('hex');
  const keysOf = async (site: string): Promise<Texts> => {
    const { certificate, key } = await issueLeaf(authority, site, [site]);
    return {
      [LINK_FILES.ca]: authority.certificate,
      [LINK_FILES.certificate]: certificate,
      [LINK_FILES.key]: key,
      [LINK_FILES.sharedKey]: sharedKey,
    };
  };
  return [await keysOf(one), await keysOf(other)];
}

/**
 * Keeps link Secrets that belong together, unless `renew` is set. Accounts can hold passwords that
 * are encrypted with the earlier keys of `one`, so both sites keep those.
 * @returns whether new keys were written
 */
export async function pairLinkSecrets(
  one: PairedSite,
  other: PairedSite,
  renew = false,
): Promise<boolean> {
  const [first, second] = await Promise.all([one, other].map((it) => read(it, it.secretName)));
  const belongTogether = [LINK_FILES.ca, LINK_FILES.sharedKey].every(
    (key) => first?.[key] !== undefined && first[key] === second?.[key],
  );
  const areTheirs = isIssuedFor(one, first) && isIssuedFor(other, second);
  if (belongTogether && areTheirs && !renew) return false;
  const [ours, theirs] = await issueLinkKeys(one.site, other.site);
  const keys = [LINK_FILES.sharedKey, FORMER_KEYS_FILE].flatMap((it) => first?.[it]?.trim() || []);
  const former = keys.length > 0 && { [FORMER_KEYS_FILE]: keys.join('\n') };
  await write(other, linkSecret(other, { ...theirs, ...former }));
  await write(one, linkSecret(one, { ...ours, ...former }));
  return true;
}

export async function isPasswordPending(site: PairedSite): Promise<boolean> {
  return Boolean((await read(site, credentialsSecretName(site.cluster)))?.[NEXT_PASSWORD]);
}

/**
 * The application account replicates, so the standby's Secret must hold the active site's password.
 * An active cluster that does not exist yet gets its password here.
 * During a rotation, it copies the new password, because the current one is about to expire.
 */
export async function copyCredentials(active: PairedSite, standby: PairedSite): Promise<void> {
  const known = await read(active, credentialsSecretName(active.cluster));
  const { username = 'app', database = 'app' } = known ?? {};
  const password = known?.[NEXT_PASSWORD] || (known?.['password'] ?? newPassword());
  for (const site of known === null ? [active, standby] : [standby]) {
    const { cluster: name, namespace } = site;
    // The controller adds the owner reference if the cluster's reclaim policy asks for one.
    const storage = { size: '', className: null, reclaimPolicy: 'Retain' } as const;
    const account = { username, password, database, rotation: '' };
    await write(site, credentialsSecret({ name, namespace, uid: '', storage }, account).object);
  }
}

/** A Secret can be left over from a site of another name. */
function isIssuedFor({ site }: PairedSite, secret: Texts | null | undefined): boolean {
  const certificate = readCertificate(secret?.[LINK_FILES.certificate]);
  return certificate?.subject?.split('\n').includes(`CN=${site}`) === true;
}

function linkSecret({ namespace, secretName: name }: PairedSite, texts: Texts): ObjectToWrite {
  const data = Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
  );
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, type: 'Opaque', data };
}

async function read({ client, call, namespace }: PairedSite, name: string): Promise<Texts | null> {
  return await client.get(SECRETS, { namespace, name }, call).then(secretData, unless(isNotFound));
}

/** Other keys of an existing Secret are kept. */
async function write({ client, call }: PairedSite, secret: ObjectToWrite): Promise<void> {
  const patch = { type: 'merge', value: { data: secret['data'] } } as const;
  try {
    await client.patch(SECRETS, secret.metadata, patch, call);
  } catch (error) {
    if (!isNotFound(error)) throw error;
    await client.create(SECRETS, secret, call);
  }
}
