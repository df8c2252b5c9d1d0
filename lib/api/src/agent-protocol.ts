/**
 * The HTTP messages between agents, the controller and the command line. Each message has a parse
 * function, which returns the typed value or throws a ProtocolError that lists all problems.
 */

export * from './agent-protocol/accounts.ts';
export * from './agent-protocol/activity.ts';
export * from './agent-protocol/archive.ts';
export * from './agent-protocol/backlog.ts';
export * from './agent-protocol/backup.ts';
export * from './agent-protocol/binlog-endpoint.ts';
export * from './agent-protocol/binlog-retention.ts';
export * from './agent-protocol/capabilities.ts';
export * from './agent-protocol/client.ts';
export * from './agent-protocol/comparison.ts';
export * from './agent-protocol/configure.ts';
export * from './agent-protocol/data-copy.ts';
export { describeDdl, LONG_TRANSACTION_SECONDS, type RunningDdl } from './agent-protocol/ddl.ts';
export * from './agent-protocol/disconnections.ts';
export * from './agent-protocol/election.ts';
export * from './agent-protocol/endpoint.ts';
export * from './agent-protocol/endpoints.ts';
export * from './agent-protocol/events.ts';
export * from './agent-protocol/force-apply.ts';
export type { HeldVolume } from './agent-protocol/held-volume.ts';
export * from './agent-protocol/history.ts';
export * from './agent-protocol/host-patterns.ts';
export * from './agent-protocol/init-sql.ts';
export * from './agent-protocol/instance.ts';
export * from './agent-protocol/link.ts';
export * from './agent-protocol/logins.ts';
export * from './agent-protocol/marked-accounts.ts';
export * from './agent-protocol/member-report.ts';
export * from './agent-protocol/members.ts';
export * from './agent-protocol/migration.ts';
export * from './agent-protocol/password-check.ts';
export { ProtocolError } from './agent-protocol/protocol-error.ts';
export * from './agent-protocol/proxied-sessions.ts';
export * from './agent-protocol/read-only.ts';
export * from './agent-protocol/rebuild.ts';
export * from './agent-protocol/restore.ts';
export * from './agent-protocol/roles.ts';
export * from './agent-protocol/route.ts';
export * from './agent-protocol/site-settings.ts';
export * from './agent-protocol/sites.ts';
export * from './agent-protocol/switchover.ts';
export * from './agent-protocol/undo.ts';
export * from './agent-protocol/upgrade.ts';
export * from './agent-protocol/verify.ts';
export * from './agent-protocol/volume.ts';
export * from './agent-protocol/volume-stamp.ts';
export * from './agent-protocol/warming.ts';
