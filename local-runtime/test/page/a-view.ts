/** A healthy local cluster, as the status page gets it. */
export function aView({ name = 'shop', conditions = [], spec = {}, ...status } = {}) {
  const nowMs = Date.now();
  const iso = (minutesAgo) => new Date(nowMs - minutesAgo * 60_000).toISOString();
  const members = [0, 1, 2].map((index) => ({
    name: `${name}-${index}`,
    ...(index === 0
      ? { role: 'primary', state: 'primary', why: 'primary of epoch 2' }
      : { role: 'replica', state: 'following', why: `replicating from ${name}-0`, lagMs: 2 }),
    version: '9.7.4',
    local: { mysqlPort: 20_000 + index, mysqldPid: 4_100 + index, agentPid: 4_000 + index },
  }));
  const healthy = [
    ...['Available', 'Ready', 'Redundant'].map((type) => aCondition(type, 'True', 'Fine', 'Fine.')),
    aCondition(
      'BackupRecent',
      'True',
      'WithinMaxAge',
      `The newest backup, b, has the data as of ${iso(300)}.`,
    ),
  ];
  const noticedAtMs = nowMs - 12 * 60_000;
  return {
    cluster: {
      metadata: { name },
      spec: { backup: {}, ...spec },
      status: {
        primary: `${name}-0`,
        epoch: 2,
        readyMembers: '3/3',
        members,
        endpoints: { primary: '127.0.0.1:13306', replicas: '127.0.0.1:13307' },
        recoverable: [{ from: iso(300), to: iso(0) }],
        conditions: [
          ...healthy.filter((it) => !conditions.some(({ type }) => type === it.type)),
          ...conditions,
        ],
        ...status,
      },
    },
    members: members.map((it, index) => ({
      name: it.name,
      restarts: 0,
      connections: 4,
      raftRole: index === 1 ? 'leader' : 'follower',
    })),
    failovers: [
      {
        epoch: 2,
        kind: 'failover',
        cause: `mysqld of ${name}-1 exited`,
        from: `${name}-1`,
        to: `${name}-0`,
        noticedAtMs,
        revokedAtMs: noticedAtMs + 40,
        electedAtMs: noticedAtMs + 100,
        openedAtMs: noticedAtMs + 400,
        steps: [],
      },
    ],
  };
}

export function aCondition(type, status, reason, message) {
  return { type, status, reason, message };
}

const ELECTING = 'Epoch 3: choosing a primary. Member states: shop-0 is down.';
export const FAILING_OVER = [
  aCondition('Available', 'False', 'FailoverInProgress', ELECTING),
  aCondition('Ready', 'False', 'FailoverInProgress', ELECTING),
  aCondition('Reconciling', 'True', 'FailoverInProgress', ELECTING),
  aCondition('Redundant', 'False', 'VotersMissing', 'Losing another member would stop writes.'),
  aCondition('ReplicationHealthy', 'False', 'NotFollowing', 'shop-1 is fenced.'),
];

export const NO_FINDINGS = { findings: [], unchecked: [] };

export const LOCK = {
  kind: 'locks',
  member: 'shop-0',
  level: 'problem',
  effect: 'has 12 sessions blocked by a lock',
  message:
    'A row lock on app.orders blocks 12 sessions on shop-0. It is held by session 58 of <img>.',
  advice: 'Close the session, which rolls back its transaction:',
  commands: ['radondb kill-session shop shop-0 58'],
  explains: ['DDLRunning'],
};
