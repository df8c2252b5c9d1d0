import { isRecord } from '../record.ts';
import { API_GROUP } from '../v1/group.ts';
import { type JsonSchema, structuralSchema } from './structural-schema.ts';

/** A column of `kubectl get`. */
export interface PrinterColumn {
  readonly name: string;
  readonly type: 'string' | 'integer' | 'boolean' | 'date';
  readonly jsonPath: string;
  readonly description: string;
  /** 1: only with -o wide. */
  readonly priority?: 1;
}

/** The names, schema and kubectl columns of a custom resource. */
export interface KindDescription {
  readonly kind: string;
  readonly plural: string;
  readonly singular: string;
  readonly shortName: string;
  /** The schema of the whole object, from `src/v1`. */
  readonly schema: JsonSchema;
  readonly columns: readonly PrinterColumn[];
  /** Fields that `kubectl get --field-selector` takes. */
  readonly selectableFields: readonly string[];
  readonly scale?: boolean;
  /** What the controller needs beyond reading these objects and writing their status. */
  readonly controller: {
    readonly setsFinalizer?: true;
    /** It creates objects that have one of this kind as their blocking owner. */
    readonly ownsObjects?: true;
    /** Permissions that the hand-written part of its role does not grant yet. */
    readonly rules?: readonly {
      readonly apiGroups: readonly string[];
      readonly resources: readonly string[];
      readonly verbs: readonly string[];
    }[];
  };
}

export function customResourceDefinition(kind: KindDescription): JsonSchema {
  return withoutUndefined({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `${kind.plural}.${API_GROUP}`,
      labels: { 'app.kubernetes.io/name': 'radondb-mysql' },
      // Deleting a CRD deletes all its resources, and Argo CD may prune the protecting policy first.
      annotations: { 'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false' },
    },
    spec: {
      group: API_GROUP,
      names: {
        kind: kind.kind,
        listKind: `${kind.kind}List`,
        plural: kind.plural,
        singular: kind.singular,
        shortNames: [kind.shortName],
        categories: ['radondb', 'all'],
      },
      scope: 'Namespaced',
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          subresources: { status: {}, scale: kind.scale === true ? SCALE : undefined },
          additionalPrinterColumns: kind.columns,
          selectableFields: kind.selectableFields.map((jsonPath) => ({ jsonPath })),
          schema: { openAPIV3Schema: objectSchema(kind.schema) },
        },
      ],
    },
  }) as JsonSchema;
}

const SCALE = {
  specReplicasPath: '.spec.replicas',
  statusReplicasPath: '.status.replicas',
  labelSelectorPath: '.status.selector',
};

const API_VERSION_DESCRIPTION = 'Group and version of the kind: radondb.com/v1.';
const KIND_DESCRIPTION = 'Kind of the object.';

/** The API server defines `kind` and `metadata`. A CRD may restrict only `metadata.name`. */
function objectSchema(schema: JsonSchema): JsonSchema {
  const properties = isRecord(schema['properties']) ? schema['properties'] : {};
  const { apiVersion: _version, kind: _kind, metadata, ...own } = properties;
  // Without an observedGeneration, kstatus (Flux, `helm --wait`) takes a new object for ready.
  const status = { ...(own['status'] as JsonSchema), default: { observedGeneration: -1 } };
  const translated = structuralSchema({
    ...schema,
    properties: { ...own, status },
    required: ['spec'],
  });
  return {
    ...translated,
    properties: {
      apiVersion: { type: 'string', description: API_VERSION_DESCRIPTION },
      kind: { type: 'string', description: KIND_DESCRIPTION },
      metadata: { type: 'object', properties: { name: nameOf(metadata) } },
      ...(translated['properties'] as JsonSchema),
    },
  };
}

function nameOf(metadata: unknown): JsonSchema {
  const properties = isRecord(metadata) ? metadata['properties'] : undefined;
  const name = isRecord(properties) ? properties['name'] : undefined;
  // The API server supports no CEL rules in metadata. Without a message, the pattern is kept.
  const { 'x-radondb-message': _, ...plain } = isRecord(name) ? name : { type: 'string' };
  return structuralSchema(plain);
}

function withoutUndefined(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutUndefined);
  if (!isRecord(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, item]) => item !== undefined)
      .map(([key, item]) => [key, withoutUndefined(item)]),
  );
}
