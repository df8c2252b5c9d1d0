/** The simulated cluster with members whose MySQL series is that of their pod's image. */

import { newestSeries } from '@radondb/api';
import { PODS } from '@radondb/kube/resources';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { World } from '../support/world.ts';

export const FINDING = {
  severity: 'error',
  reason: 'RemovedFunction',
  object: 'view `a`.`v`',
  problem: 'It calls MD5().',
  fix: 'Drop it.',
};

export class UpgradeWorld extends World {
  /** What the checks find, by the series of the member that runs them. */
  readonly found = { '8.4': [], '9.7': [] };
  /** Members whose check is still running. */
  readonly checking = new Set<string>();
  /** Members that have lost their data, and clone the primary once they run its series. */
  readonly empty = new Set<string>();
  /** Fields that every report has in addition. */
  extra = {};
  /** The series in the cluster log. */
  series: string | undefined;

  constructor(spec) {
    super({ mysql: { version: '8.4', image: 'mysql:8.4' }, ...spec });
    Object.assign(this.members, {
      upgradeCheck: async ({ member }) => {
        const findings = this.found[this.seriesOf(member)];
        return { check: this.checking.has(member) ? null : { findings, omitted: 0 } };
      },
    });
  }

  seriesOf(member: string | null): string | undefined {
    return /:(\d\.\d)/.exec(this.get(PODS, member ?? '')?.spec.containers[0].image)?.[1];
  }

  override report(member: string) {
    const report = super.report(member);
    if (report === null) return null;
    const { initContainers, containers } = this.get(PODS, member).spec;
    const [series, donor] = [this.seriesOf(member), this.seriesOf(this.primary)];
    this.series = newestSeries([this.series, donor]);
    if (series === donor) this.empty.delete(member);
    const mysql = report.mysql && { ...report.mysql, version: `${series}.1` };
    if (initContainers[0].image.endsWith(':released'))
      return { ...report, mysql, capabilities: [] };
    const fails = { state: 'failed', mysql: null };
    const finding = {
      type: 'MysqldStarts',
      status: 'False',
      reason: 'MysqldDoesNotStart',
      message: 'No.',
    };
    return {
      ...report,
      mysql,
      series,
      log: { ...report.log, series: this.series },
      ...(this.empty.has(member) && { ...fails, needsSeries: donor }),
      ...(containers[0].image.endsWith('-broken') && { ...fails, findings: [finding] }),
      ...this.extra,
    };
  }

  /** Reconciles until nothing changes any more, and returns the status. */
  async run(turns = 30) {
    for (let turn = 0; turn < turns; turn += 1) {
      const before = JSON.stringify(this.cluster.status);
      const { actions } = await reconcileOnce(this);
      this.settle();
      if (actions.length === 0 && JSON.stringify(this.cluster.status) === before) break;
    }
    return this.cluster.status;
  }

  upgrade(spec = {}, image = 'mysql:9.7'): void {
    this.spec({ ...spec, mysql: { version: '9.7', image, ...spec.mysql } });
  }
}

export async function anOldCluster(spec = {}, agentImage?: string): Promise<UpgradeWorld> {
  const world = new UpgradeWorld(spec);
  if (agentImage !== undefined) world.operator = { ...world.operator, agentImage };
  await converge(world);
  world.writes.length = 0;
  world.events.length = 0;
  return world;
}
