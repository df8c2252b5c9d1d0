/** What `spec.sites` adds to a cluster's resources. Without it, each function returns nothing. */

import { LINK_PORT, linkServiceName, versionedDefaults } from '@radondb/api';
import type { SiteSettings } from '@radondb/api/agent-protocol';
import type { Sites } from '@radondb/api/v1';
import { SERVICES } from '@radondb/kube/resources';
import { memberSelector, objectOf, redundantLabels } from './metadata.ts';
import type { ClusterModel, DesiredObject } from './model.ts';

const LINK_FOLDER = '/etc/radondb/link';

/** Includes pods that are not ready: a site that is seeding or has diverged must still answer. */
export function linkService(model: ClusterModel): readonly DesiredObject[] {
  if (model.sites === undefined) return [];
  const { type = 'ClusterIP', annotations = {} } = model.sites.service ?? {};
  const spec = {
    type,
    publishNotReadyAddresses: true,
    selector: { ...memberSelector(model), ...redundantLabels(model, 'managed-by') },
    ports: [{ name: 'link', port: LINK_PORT, targetPort: LINK_PORT, protocol: 'TCP' }],
  };
  const name = linkServiceName(model.name);
  return [objectOf({ resource: SERVICES, model, name, annotations, fields: { spec } })];
}

/** The Secret is optional, so that the database starts even if the Secret was pruned. */
export function linkPodParts({ sites }: ClusterModel) {
  if (sites === undefined) return { env: [], ports: {}, volumeMounts: [], volumes: [] };
  const secret = { secretName: sites.secretName, defaultMode: 0o440, optional: true };
  return {
    env: [{ name: 'RADONDB_LINK_DIR', value: LINK_FOLDER }],
    ports: { link: LINK_PORT },
    volumeMounts: [{ name: 'link', mountPath: LINK_FOLDER, readOnly: true }],
    volumes: [{ name: 'link', secret }],
  };
}

export function siteSettings(sites: Sites, model: ClusterModel): SiteSettings {
  const { extraNames = [], defaultsVersion } = model;
  const defaults = versionedDefaults(defaultsVersion);
  const { staleReads = defaults.staleReads, waitForPeer = defaults.waitForPeer } = sites;
  const { self, peer, active, term, token = '', force, discard } = sites;
  return {
    self,
    peer,
    active,
    term,
    ...(token.trim() !== '' && { token: token.trim() }),
    ...(force && { forceTerm: force.term }),
    ...(discard && { discardTerm: discard.term }),
    ...(extraNames.length > 0 && { extraNames }),
    ...(!staleReads && { refusesStaleReads: true }),
    ...(waitForPeer && { waitForPeer }),
  };
}
