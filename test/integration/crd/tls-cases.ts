import type { RuleCase } from './case.ts';

const certManager = (kind: string) => ({ issuerRef: { name: 'company', kind } });

export const TLS_CASES: readonly Omit<RuleCase, 'kind'>[] = [
  {
    name: 'two sources of the server certificate',
    good: { tls: { certManager: certManager('Issuer') } },
    bad: { tls: { certManager: certManager('Issuer'), secretName: 'ours' } },
    refused: [{ field: 'spec.tls.certManager', message: 'cannot be combined with secretName' }],
  },
  {
    name: 'an issuer kind in lower case',
    good: { tls: { certManager: certManager('ClusterIssuer') } },
    bad: { tls: { certManager: certManager('clusterissuer') } },
    refused: [{ field: 'spec.tls.certManager.issuerRef.kind', message: 'must be a kind' }],
  },
];
