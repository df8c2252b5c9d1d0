import { BINLOG_PORT } from '../agent-protocol/binlog-endpoint.ts';
import { expiryOf } from '../binlog-retention.ts';
import { parseDurationMs } from '../duration.ts';
import { fieldPath } from '../schema/field-problem.ts';
import { usesOfPort } from './pod-settings.ts';
import { forbidden, invalid } from './problems.ts';
import type { ProblemRule, UserRule, WarningRule } from './rule.ts';

export const checkBinlogAge: ProblemRule = ({ spec }) => {
  const maxAge = spec.binlog?.maxAge;
  if (maxAge === undefined || parseDurationMs(maxAge) >= 60_000) return [];
  const message = 'must be at least 1m';
  return [invalid('spec.binlog.maxAge', message)];
};

export const warnOfBinlogExpiry: WarningRule = ({ spec }) => {
  const expiry = expiryOf(spec.mysql.config);
  if (expiry === null || spec.binlog?.maxAge === undefined) return [];
  const field = fieldPath(['spec', 'mysql', 'config', expiry.name]);
  return [{ field, message: 'has no effect, because spec.binlog.maxAge takes precedence' }];
};

/** Without the endpoint the port is free, as it was in earlier releases. */
export const checkBinlogPort: ProblemRule = ({ spec: { binlog, pod } }) => {
  if (binlog?.endpoint !== true) return [];
  const message = `is ${BINLOG_PORT}, which spec.binlog.endpoint needs: choose another port`;
  return usesOfPort(pod, BINLOG_PORT).map((field) => forbidden(field, message));
};

export const warnOfUnusedBinlogService: WarningRule = ({ spec: { binlog, routing } }) =>
  routing.binlog === undefined || binlog?.endpoint === true
    ? []
    : [{ field: 'spec.routing.binlog', message: 'has no effect without spec.binlog.endpoint' }];

export const checkBinlogAccess: UserRule = ({ metadata: { namespace }, spec }) => {
  if (spec.binlogAccess !== true) return [];
  const home = spec.clusterRef.namespace;
  const messages = [
    // A manifest gets its namespace when it is applied, and is checked again then.
    (namespace ?? home) !== home &&
      `is allowed only in the namespace of the cluster, ${home}, because the binary log holds every schema`,
    spec.tls.require === 'x509' &&
      'cannot be combined with a client certificate, because the binlog endpoint terminates TLS: set spec.tls.require to ssl, without issuer and subject',
    spec.grants.some((it) => it.schema === '*' && it.withGrantOption === true) &&
      'cannot be combined with withGrantOption on *, because the account could pass its access on',
  ];
  return messages.flatMap((message) => (message ? forbidden('spec.binlogAccess', message) : []));
};
