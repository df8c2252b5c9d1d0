import { personalUserName } from '../personal.ts';
import { recordOf } from '../record.ts';
import type { Grant, MysqlUser, MysqlUserSpec } from '../v1/mysql-user.ts';
import { privilegeName, USAGE } from '../v1/privileges.ts';

const AS_WRITTEN = ['audit', 'expiresAt', 'lockout', 'passwordRotation', 'personal'] as const;

/** A MysqlUser spec with its defaults applied. */
export interface CompleteMysqlUserSpec extends Pick<MysqlUserSpec, (typeof AS_WRITTEN)[number]> {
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
  /** Absent only with `passwordSecretRef` or `personal`. */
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

/**
 * Accepts an invalid stored spec. An unknown policy retains the account, because a drop is final.
 */
export function userReclaimPolicy(spec: unknown): 'Retain' | 'Delete' {
  const { adopt, reclaimPolicy = adopt === true ? 'Retain' : 'Delete' } = recordOf(spec);
  return reclaimPolicy === 'Delete' ? 'Delete' : 'Retain';
}

/** Applies the defaults, and normalizes privilege names as MySQL does. It is idempotent. */
export function applyUserDefaults(user: MysqlUser): CompleteMysqlUser {
  const { metadata, spec } = user;
  const { personal } = spec;
  const namesCertificate = spec.tls?.issuer !== undefined || spec.tls?.subject !== undefined;
  return {
    ...user,
    spec: {
      clusterRef: { namespace: metadata.namespace ?? 'default', ...spec.clusterRef },
      user: personal
        ? personalUserName(personal.username, metadata.uid, metadata.name)
        : (spec.user ?? metadata.name),
      hosts: spec.hosts ?? ['%'],
      grants: (spec.grants ?? []).flatMap(effectiveGrant),
      tls: { require: namesCertificate ? 'x509' : personal ? 'ssl' : 'none', ...spec.tls },
      limits: { ...NO_LIMITS, ...spec.limits },
      ...(spec.passwordSecretRef === undefined
        ? !personal && { connectionSecretName: defaultConnectionSecretName(metadata.name) }
        : { passwordSecretRef: { key: 'password', ...spec.passwordSecretRef } }),
      ...(spec.connectionSecretName && { connectionSecretName: spec.connectionSecretName }),
      keepOldPassword: spec.keepOldPassword ?? '1h',
      ...(spec.adopt === true && { adopt: true }),
      ...(spec.administrator === true && { administrator: true }),
      ...(spec.binlogAccess === true && { binlogAccess: true }),
      ...Object.fromEntries(
        Object.entries(spec).filter(([field]) => AS_WRITTEN.some((it) => it === field)),
      ),
      reclaimPolicy: userReclaimPolicy(spec),
    },
  };
}

function effectiveGrant(grant: Grant): readonly Grant[] {
  const privileges = [...new Set(grant.privileges.map(privilegeName))].filter((it) => it !== USAGE);
  return privileges.length === 0 ? [] : [{ ...grant, privileges }];
}
