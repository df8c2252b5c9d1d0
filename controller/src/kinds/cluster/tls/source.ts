import type { KubeObject, Resource } from '@radondb/kube';
import type {
  CertificateProblem,
  ServerCertificate,
} from '../../../certificates/server-certificate.ts';

export const CERTIFICATES: Resource = {
  group: 'cert-manager.io',
  version: 'v1',
  plural: 'certificates',
  kind: 'Certificate',
  namespaced: true,
};

export interface ServerSource {
  readonly secretName: string;
  readonly found: ServerCertificate | CertificateProblem;
  /** cert-manager's object. Null: it does not exist or cannot be read. */
  readonly certificate: KubeObject | null;
}
