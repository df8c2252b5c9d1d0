import { type Static, Type } from 'typebox';
import { closed } from './structural.ts';
import { textMap } from './text-map.ts';

const serviceSchema = Type.Object(
  {
    type: Type.Optional(
      Type.Enum(['ClusterIP', 'NodePort', 'LoadBalancer'], {
        type: 'string',
        default: 'ClusterIP',
        description: 'Type of the Services.',
      }),
    ),
    annotations: Type.Optional(
      textMap(
        'annotations',
        'Annotations for the Services, for example to configure a cloud load balancer.',
      ),
    ),
  },
  { ...closed, description: 'The Services NAME-primary, NAME-replicas and NAME-any.' },
);

export const routingSchema = Type.Object(
  { service: Type.Optional(serviceSchema) },
  { ...closed, description: 'How clients reach the members.' },
);

export type Routing = Static<typeof routingSchema>;
