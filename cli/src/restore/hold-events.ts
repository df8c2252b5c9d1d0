/** Keeps scheduled events from purging the rows that a copy was made to rescue. Pure. */
import type { MysqlCluster } from '@radondb/api';

type Spec = MysqlCluster['spec'];

/** The original may be a held copy itself, so `isHeld` also overrides its setting. */
export function withEventsHeld(spec: Spec, isHeld: boolean): Spec {
  const { event_scheduler: _inherited, ...others } = spec.mysql?.config ?? {};
  const config = { ...others, ...(isHeld && { event_scheduler: 'DISABLED' }) };
  return { ...spec, mysql: { ...spec.mysql, config } };
}

export function releaseAdvice(name: string, kubectlPlace: string): string {
  const patch = JSON.stringify({ spec: { mysql: { config: { event_scheduler: null } } } });
  return `Scheduled events are held. To restart the members and let events run: kubectl patch myc ${name}${kubectlPlace} --type merge -p '${patch}'`;
}
