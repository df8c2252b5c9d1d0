/** The values that must not be in a report: those of Secrets, without what everybody may know. Pure. */
import { type KubeObject, secretData } from '@radondb/kube';

/** Certificates, and how to reach something: they are in other objects too, and a report without them tells nothing. */
const PUBLIC_KEY =
  /(\.crt|\.pem\.pub|^ca|^user(name)?|^host|^(replicas|any)-host|^(pod-)?revision|^earlier-pods|^rotation|^next\.after|^server\.expires|^port|^database|^db(name)?|^namespace|^endpoint|^bucket|^region|^type|^provider)$/i;

export function secretValues(secrets: readonly KubeObject[]): readonly string[] {
  return secrets.flatMap((secret) =>
    Object.entries(secretData(secret))
      .filter(([key]) => !PUBLIC_KEY.test(key))
      .map(([, value]) => value),
  );
}
