import { type Static, Type } from 'typebox';
import { storageSizeOptions } from './quantity.ts';
import { closed } from './structural.ts';

/** Volumes of a cluster that says nothing about them. */
export const DEFAULT_STORAGE_SIZE = '10Gi';

/** What holds for `spec.storage` as a whole stands at `spec`: it may come and go as a whole. */
export const storageSchema = Type.Object(
  {
    size: Type.Optional(
      Type.String({
        ...storageSizeOptions,
        default: DEFAULT_STORAGE_SIZE,
        description:
          'Size of the volume of each member. It can be increased if the StorageClass allows expansion, but never decreased.',
        'x-kubernetes-validations': [
          {
            rule: "!isQuantity(self) || quantity(self).compareTo(quantity('1Gi')) >= 0",
            message: 'must be at least 1Gi',
            reason: 'FieldValueInvalid',
          },
        ],
      }),
    ),
    storageClassName: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 253,
        pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$',
        description:
          'StorageClass of the volumes. Immutable. Defaults to the default StorageClass.',
        'x-radondb-message':
          'must be the name of a StorageClass: lower case letters, digits, "-" and "."',
      }),
    ),
    reclaimPolicy: Type.Optional(
      Type.Enum(['Retain', 'Delete'], {
        type: 'string',
        default: 'Retain',
        description:
          'Whether the volumes are deleted with the MysqlCluster. A new cluster with the same name reuses retained volumes.',
      }),
    ),
  },
  { ...closed, description: 'Storage of the members.' },
);

export type Storage = Static<typeof storageSchema>;
