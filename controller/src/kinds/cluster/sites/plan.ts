/** Brings `spec.sites` to the running agents. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { CompleteMysqlCluster, FieldProblem } from '@radondb/api';
import { checkSitesChange } from '@radondb/api/validate';
import type { Action } from '../actions.ts';
import { storedStatus } from '../facts/stored-status.ts';
import type { Observation } from '../observation.ts';
import { readConfig } from '../persisted-state.ts';
import { siteSettings } from '../resources/link.ts';
import type { ClusterModel } from '../resources/model.ts';

/** A promotion must not wait for a rollout, so outdated pods and starting servers are told too. */
export function planSites({ reports }: Observation, model: ClusterModel): readonly Action[] {
  const sites = model.sites === undefined ? null : siteSettings(model.sites, model);
  const members = [...reports]
    .filter(([, report]) => report?.siteSettings !== undefined)
    .filter(([, report]) => !isDeepStrictEqual(report?.siteSettings, sites))
    .map(([member]) => member);
  return members.length === 0 ? [] : [{ do: 'set-sites', members, request: { sites } }];
}

/** Repeats the checks of admission against what the members were last given. */
export function checkPersistedSites(
  observation: Observation,
  { spec }: CompleteMysqlCluster,
): readonly FieldProblem[] {
  const config = readConfig(observation);
  if (config === null) return [];
  const { sites } = storedStatus(observation);
  return checkSitesChange(config.sites, spec.sites, sites?.role === 'Standby');
}
