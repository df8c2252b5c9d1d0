import type { MemberReport } from '@radondb/api';
import { Counter, Gauge, type Registry } from 'prom-client';

type Reading = (report: MemberReport) => number | null | undefined;

const METRICS: readonly { name: string; help: string; read: Reading }[] = [
  {
    name: 'radondb_site_active',
    help: '1 on the active site, 0 on a standby.',
    read: ({ site }) => site && Number(site.role === 'active'),
  },
  {
    name: 'radondb_site_term',
    help: 'The term that this site has reached.',
    read: ({ site }) => site?.term,
  },
  {
    name: 'radondb_site_link_up',
    help: '1 while the other site answers this member.',
    read: ({ link }) => link && Number(link.problem === null),
  },
  {
    name: 'radondb_site_lag_seconds',
    help: 'How far the standby is behind the active site. Absent while unknown.',
    read: ({ link }) => link?.lag?.seconds,
  },
  {
    name: 'radondb_site_lag_transactions',
    help: 'Transactions that the standby has not applied. Absent while unknown.',
    read: ({ link }) => link?.lag?.transactions,
  },
  {
    name: 'radondb_site_credentials_differ',
    help: '1 while the two sites have different credentials for the application account.',
    read: ({ link }) => link && Number(link.credentialsDiffer),
  },
  {
    name: 'radondb_site_link_uncompressed_bytes_total',
    help: 'Bytes that this member has sent to or received from the other site, before compression.',
    read: ({ link }) => link?.bytes?.uncompressed,
  },
  {
    name: 'radondb_site_link_compressed_bytes_total',
    help: 'The same bytes after compression.',
    read: ({ link }) => link?.bytes?.compressed,
  },
];

/** @returns the function that updates the metrics. An unknown value has no series. */
export function createSiteMetrics(registry: Registry): (report: MemberReport) => void {
  const metrics = METRICS.map(({ name, help, read }) => {
    const options = { name, help, labelNames: ['site'], registers: [registry] };
    return { read, metric: name.endsWith('_total') ? new Counter(options) : new Gauge(options) };
  });
  return (report) => {
    const site = report.siteSettings?.self ?? '';
    for (const { metric, read } of metrics) {
      metric.reset();
      const value = read(report) ?? null;
      if (value !== null) metric.inc({ site }, value);
    }
  };
}
