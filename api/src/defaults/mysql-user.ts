import { recordOf } from '../record.ts';
import type { Grant, MysqlUser, MysqlUserSpec } from '../v1/mysql-user.ts';
import { privilegeName, USAGE } from '../v1/privileges.ts';

/** An account's spec in which nothing is absent. */
export interface CompleteMysqlUserSpec {
  readonly clusterRef: { readonly name: string; readonly namespace: string };
  readonly user: string;
  readonly hosts: readonly string[];
  readonly grants: readonly Grant[];
  readonly tls: {
    readonly require: 'none' | 'ssl' | 'x509';
    /** Only with x509. Undefined: any. */
    readonly issuer?: string | undefined;
    readonly subject?: string | undefined;
  };
  readonly limits: Required<NonNullable<MysqlUserSpec['limits']>>;
  /** Absent: the operator generates the password. */
  readonly passwordSecretRef?: { readonly name: string; readonly key: string };
  /** Absent only with `passwordSecretRef`. */
  readonly connectionSecretName?: string;
  /** A duration. */
  readonly keepOldPassword: string;
  readonly adopt?: boolean;
  readonly administrator?: boolean;
  readonly binlogAccess?: boolean;
  readonly reclaimPolicy: 'Retain' | 'Delete';
}

export interface CompleteMysqlUser extends Omit<MysqlUser, 'spec'> {
  readonly spec: CompleteMysqlUserSpec;
}

const NO_LIMITS = {
  maxQueriesPerHour: 0,
  maxUpdatesPerHour: 0,
  maxConnectionsPerHour: 0,
  maxUserConnections: 0,
};

export function defaultConnectionSecretName(user: string): string {
  return `${user}-mysql`;
}

/** Also of a stored spec that is invalid. An unknown policy keeps the account, as a drop is final. */
export function userReclaimPolicy(spec: unknown): 'Retain' | 'Delete' {
  const { adopt, reclaimPolicy = adopt === true ? 'Retain' : 'Delete' } = recordOf(spec);
  return reclaimPolicy === 'Delete' ? 'Delete' : 'Retain';
}

/** Fills in what is absent and spells privileges as MySQL does. Applied twice it gives the same. */
export function applyUserDefaults(user: MysqlUser): CompleteMysqlUser {
  const { metadata, spec } = user;
  const namesCertificate = spec.tls?.issuer !== undefined || spec.tls?.subject !== undefined;
  return {
    ...user,
    spec: {
      clusterRef: { namespace: metadata.namespace ?? 'default', ...spec.clusterRef },
      user: spec.user ?? metadata.name,
      hosts: spec.hosts ?? ['%'],
      grants: (spec.grants ?? []).flatMap(effectiveGrant),
      tls: { require: namesCertificate ? 'x509' : 'none', ...spec.tls },
      limits: { ...NO_LIMITS, ...spec.limits },
      ...(spec.passwordSecretRef === undefined
        ? { connectionSecretName: defaultConnectionSecretName(metadata.name) }
        : { passwordSecretRef: { key: 'password', ...spec.passwordSecretRef } }),
      ...(spec.connectionSecretName && { connectionSecretName: spec.connectionSecretName }),
      keepOldPassword: spec.keepOldPassword ?? '1h',
      ...(spec.adopt === true && { adopt: true }),
      ...(spec.administrator === true && { administrator: true }),
      ...(spec.binlogAccess === true && { binlogAccess: true }),
      reclaimPolicy: userReclaimPolicy(spec),
    },
  };
}

function effectiveGrant(grant: Grant): readonly Grant[] {
  const privileges = [...new Set(grant.privileges.map(privilegeName))].filter((it) => it !== USAGE);
  return privileges.length === 0 ? [] : [{ ...grant, privileges }];
}
