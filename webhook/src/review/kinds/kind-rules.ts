import type { FieldProblem, FieldWarning } from '@radondb/api';
import { type AdmissionRequest, fieldOf } from '../admission-review.ts';
import type { Pins } from '../default-patch.ts';
import type { Reference } from '../facts.ts';

export interface Findings {
  readonly problems: readonly FieldProblem[];
  readonly warnings: readonly FieldWarning[];
}

/** How one kind is reviewed. Every function accepts arbitrary input and never throws. */
export interface KindRules {
  readonly kind: string;
  /** @param oldObject the stored object for an update; undefined for a creation */
  validate(object: unknown, oldObject: unknown): Findings;
  /** What this author may not create, whatever their permissions. */
  checkAuthor?(object: unknown, author: AdmissionRequest['user']): readonly FieldProblem[];
  /** Other objects that it names and that may not exist yet. */
  references(object: unknown, namespace: string): readonly Reference[];
  /**
   * The defaults to store in the object, because a later operator may have other defaults.
   *
   * @param oldObject as for `validate`
   */
  pins(object: unknown, oldObject: unknown, settings: ReviewSettings): Pins;
}

export interface ReviewSettings {
  /** The default image of each MySQL series. No image is pinned for a series that is not listed. */
  readonly images: Readonly<Record<string, string>>;
  /** Pods are processes of one machine, so no other container can be run. */
  readonly isLocal?: boolean;
  /** The only namespaces that the operator manages. */
  readonly namespaces?: readonly string[];
}

export const NO_SETTINGS: ReviewSettings = Object.freeze({ images: Object.freeze({}) });

/** Validates the creation and the update of one kind. */
export interface Validators<Type> {
  /** Checks only the schema, which decides whether a stored object can be compared. */
  shape(value: unknown): readonly unknown[];
  create(value: unknown): Findings;
  update(before: Type, value: unknown): Findings;
}

/** If the old object does not match the current schema, the update is validated like a creation. */
export function validateAgainst<Type>(validators: Validators<Type>): KindRules['validate'] {
  return (object, oldObject) =>
    oldObject !== undefined && validators.shape(oldObject).length === 0
      ? validators.update(oldObject as Type, object)
      : validators.create(object);
}

/** The cluster that `spec.clusterRef` names. */
export function clusterReferences(object: unknown, defaultNamespace: string): readonly Reference[] {
  const reference = fieldOf(fieldOf(object, 'spec'), 'clusterRef');
  const name = fieldOf(reference, 'name');
  const explicit = fieldOf(reference, 'namespace');
  const namespace = typeof explicit === 'string' ? explicit : defaultNamespace;
  return typeof name === 'string' && name !== ''
    ? [{ kind: 'MysqlCluster', namespace, name, field: 'spec.clusterRef' }]
    : [];
}
