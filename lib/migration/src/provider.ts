/** The managed services, and the accounts with which providers administer a server. Pure. */
import type { AccountName } from '@radondb/mysql/accounts';

/** `amazon` is both RDS and Aurora. */
export type Provider = 'amazon' | 'google' | 'azure';

/** Exact names, because these accounts are neither migrated nor reported. */
const USERS: Readonly<Record<Provider, readonly string[]>> = {
  amazon: [
    ...['rdsadmin', 'rdsproxyadmin', 'rdsrepladmin', 'rdsrepladmin_priv_checks_user'],
    'rdswriteforwarduser',
    ...['BEDROCK', 'COMPREHEND', 'LAMBDA', 'LOAD_S3', 'SAGEMAKER', 'SELECT_S3'].map(
      (service) => `AWS_${service}_ACCESS`,
    ),
  ],
  // The role cloudsqlsuperuser holds the privileges of the customer's accounts.
  google: [
    ...['cloudiamgroup', 'cloudsqlapplier', 'cloudsqlexport', 'cloudsqlimport', 'cloudsqloneshot'],
    ...['cloudsqlobservabilityadmin', 'cloudsqlreadonly', 'cloudsqlreplica'],
    'cloudsqlreplicaindex',
  ],
  azure: ['azure_superuser'],
};
const LOOPBACK = ['localhost', '127.0.0.1', '::1'];

export function providerOf(users: readonly string[]): Provider | null {
  const providers = Object.keys(USERS) as Provider[];
  return providers.find((it) => users.some((user) => USERS[it].includes(user))) ?? null;
}

export function isProviderUser(user: string): boolean {
  return user === 'debian-sys-maint' || providerOf([user]) !== null;
}

export function isLocalRoot({ user, host }: AccountName): boolean {
  return user === 'root' && LOOPBACK.includes(host);
}

export function isProviderAccount(name: AccountName, provider: Provider | null): boolean {
  return isProviderUser(name.user) || (provider === 'google' && isLocalRoot(name));
}
