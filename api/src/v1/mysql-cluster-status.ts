import { type Static, Type } from 'typebox';
import { conditionsSchema, observedGenerationSchema } from './condition.ts';
import { listAtomic, listMap } from './structural.ts';

const text = (description: string) => Type.String({ description });
const count = (description: string) => Type.Integer({ description });

const localSchema = Type.Object(
  {
    agentPid: count('Process of the agent.'),
    mysqldPid: Type.Optional(count('Process of mysqld.')),
    mysqlPort: count('Port of mysqld on 127.0.0.1.'),
    mysqlAddress: Type.Optional(text('Where mysqld itself listens, host:port.')),
    dataDir: text('Folder of the data.'),
  },
  { description: 'Only on a laptop: the processes behind the member.' },
);

const memberSchema = Type.Object(
  {
    name: text('Name of the member and of its pod.'),
    role: Type.Enum(['primary', 'replica', 'reader'], {
      type: 'string',
      description: 'What it is now.',
    }),
    state: text('A member state of the agent, or unreachable.'),
    why: text('One sentence about the state.'),
    gtidExecuted: Type.Optional(text('Transactions that it has executed.')),
    lagMs: Type.Optional(
      Type.Number({
        description: 'Milliseconds behind the primary. Absent on the primary and when unknown.',
      }),
    ),
    errant: Type.Optional(text('GTIDs that the cluster does not have.')),
    fenced: Type.Boolean({ description: 'Whether clients are kept out.' }),
    version: Type.Optional(text('Version of its mysqld.')),
    local: Type.Optional(localSchema),
  },
  { description: 'One member.' },
);

const failoverSchema = Type.Object(
  {
    epoch: count('The epoch that began with it.'),
    kind: Type.Enum(['bootstrap', 'failover', 'switchover'], {
      type: 'string',
      description: 'Whether it was the first primary, unplanned or planned.',
    }),
    cause: text('Why.'),
    from: Type.Optional(text('The primary before.')),
    to: Type.Optional(text('The primary after. Absent until one is elected.')),
    noticedAt: text('When it was noticed, or when writes were shut (RFC 3339).'),
    unavailableMs: Type.Optional(
      count('Milliseconds without writes. Absent while it is going on.'),
    ),
    steps: Type.Array(
      Type.Object(
        {
          name: text('What was reached.'),
          afterMs: Type.Number({ description: 'Milliseconds after it was noticed.' }),
        },
        { description: 'One step.' },
      ),
      { ...listAtomic, description: 'What took how long, in the order of time.' },
    ),
  },
  { description: 'One change of primary.' },
);

const lastFailoverSchema = Type.Object(
  {
    at: text('When the new primary opened (RFC 3339).'),
    from: Type.Optional(text('The primary before.')),
    to: text('The primary after.'),
    cause: text('Why.'),
    unavailableMs: count('Milliseconds without writes.'),
    lostTransactions: Type.Optional(
      count(
        'Acknowledged transactions lost. Absent after a recovery from a lost majority: nobody knows how many.',
      ),
    ),
  },
  { description: 'The latest change of primary.' },
);

const quorumLossSchema = Type.Object(
  {
    since: text('From when spec.ha.quorumLossTimeout counts (RFC 3339).'),
    term: count("Raft's term at the members that are left: with another one the time begins anew."),
  },
  {
    description:
      'Only while quorumLossPolicy: degrade waits for a majority that is known to be gone.',
  },
);

const operationSchema = Type.Object(
  {
    operation: Type.String({
      maxLength: 63,
      description: 'What was asked for: switchover, restart, restart-member, rebuild or recover.',
    }),
    id: Type.String({
      maxLength: 63,
      description:
        'Which request: the ID in its annotation, or degrade/TIME where quorumLossPolicy has asked.',
    }),
    state: Type.Enum(['Running', 'Done', 'Refused', 'Failed'], {
      type: 'string',
      description:
        'Running: being carried out. Done. Refused: nothing was done. Failed: it was begun and has not succeeded.',
    }),
    message: text('For people; says what happened, or what to do.'),
    member: Type.Optional(text('The member that it is about, as far as the request names one.')),
    from: Type.Optional(text('Switchover: the primary before.')),
    to: Type.Optional(text('Switchover: the primary after.')),
    epoch: Type.Optional(
      count(
        'Switchover: epoch of the primary before, then of the one after. Recover: the last epoch of what was lost.',
      ),
    ),
    podUid: Type.Optional(text('Restart of a member: its pod that was there before.')),
    acceptedAt: Type.Optional(
      text('Rebuild: when the member took it up (RFC 3339). Absent until then.'),
    ),
    writesShutMs: Type.Optional(count('Switchover: milliseconds without writes.')),
    startedAt: text('When it was taken up (RFC 3339).'),
    finishedAt: Type.Optional(text('When it ended (RFC 3339). Absent while it runs.')),
  },
  { description: 'One planned operation, asked for by annotation.' },
);

/** `MysqlCluster.status`: what was seen. */
export const mysqlClusterStatusSchema = Type.Object(
  {
    observedGeneration: Type.Optional(observedGenerationSchema),
    conditions: Type.Optional(conditionsSchema),
    primary: Type.Optional(text('The member that takes writes.')),
    epoch: Type.Optional(count('Number of the current primaryship.')),
    replicas: Type.Optional(count('Voters that exist.')),
    readyMembers: Type.Optional(text('Members that do their part, of those declared: 3/3.')),
    selector: Type.Optional(text("Labels of the voters' pods, for the scale subresource.")),
    members: Type.Optional(
      Type.Array(memberSchema, { ...listMap('name'), description: 'Every member.' }),
    ),
    lastFailover: Type.Optional(lastFailoverSchema),
    quorumLoss: Type.Optional(quorumLossSchema),
    endpoints: Type.Optional(
      Type.Object(
        { primary: text('For writes: host:port.'), replicas: text('For reads: host:port.') },
        { description: 'Where clients connect.' },
      ),
    ),
    failovers: Type.Optional(
      Type.Array(failoverSchema, {
        ...listAtomic,
        description: 'The latest changes of primary with their steps, newest first.',
      }),
    ),
    operations: Type.Optional(
      Type.Array(operationSchema, {
        ...listMap('operation', 'id'),
        description: 'The latest planned operations, newest first: none is carried out twice.',
      }),
    ),
    credentialsSecret: Type.Optional(text('Secret with what an application needs to log in.')),
  },
  { description: 'What was seen of the cluster.' },
);

export type MysqlClusterStatus = Static<typeof mysqlClusterStatusSchema>;
export type MemberStatus = Static<typeof memberSchema>;
export type OperationStatus = Static<typeof operationSchema>;
export type FailoverStatus = Static<typeof failoverSchema>;
export type LastFailover = Static<typeof lastFailoverSchema>;
