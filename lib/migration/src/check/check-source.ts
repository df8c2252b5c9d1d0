/** Finds what prevents a migration, and what will not be migrated. It only reads from the source. */
import type { SourceCheck, SourceFinding } from '@radondb/api/agent-protocol';
import { wholeNumber } from '@radondb/api/my-cnf';
import {
  type ByteConnection,
  listSchemas,
  type ServerLogin,
  SqlError,
} from '@radondb/mysql/client';
import { openReader, seriesOf, withSessions } from '@radondb/mysql/rows';
import { planSourceAccounts } from '../accounts/plan-accounts.ts';
import type { AccountTarget } from '../accounts/read-accounts.ts';
import { readSourceAccounts } from '../accounts/source-accounts.ts';
import { error } from '../finding.ts';
import { readSourceSchema } from '../load/source-schema.ts';
import { checkSettings, readSettings } from './check-settings.ts';
import { checkExpressions } from './expression-rules.ts';
import { checkReadOnly } from './read-only-rules.ts';
import { checkDefinitions, checkEvents, checkRowSize, checkTables } from './schema-rules.ts';
import { checkSelection, withinSelection } from './selection-rules.ts';
import { readServerFacts } from './server-facts.ts';
import {
  checkActivity,
  checkBinlog,
  checkPrivileges,
  checkReplica,
  checkRetention,
  checkVersion,
} from './server-rules.ts';
import {
  compareSettings,
  configured,
  type SettingsTarget,
  settingsThatDiffer,
} from './setting-rules.ts';

export { checkSettings };

/** The cluster that the source is to be migrated to. It need not exist yet. */
export interface TargetFacts extends AccountTarget, SettingsTarget {
  /** Absent: true, as in a new cluster. */
  readonly classicHashing?: boolean | undefined;
}

/** A source that cannot be reached or read is a finding. @throws the reason of the signal */
export async function checkSource(
  login: ServerLogin,
  target: TargetFacts,
  signal?: AbortSignal,
): Promise<SourceCheck> {
  try {
    return await withSessions(signal, async (sessions) => {
      const source = await openReader(login, sessions);
      const result = await check(source, target);
      await source.end();
      const findings = result.findings.toSorted((a, b) => a.severity.localeCompare(b.severity));
      return { ...result, findings };
    });
  } catch (cause) {
    if (!(cause instanceof SqlError)) throw cause;
    return { version: '', tables: 0, bytes: 0, findings: [unreachable(login, cause)] };
  }
}

async function check(source: ByteConnection, target: TargetFacts): Promise<SourceCheck> {
  const version = await source.value('SELECT @@version');
  const unread = { version, tables: 0, bytes: 0 };
  const unsupported = checkVersion(version, target.series);
  if (unsupported.length > 0) return { ...unread, findings: unsupported };
  const facts = withinSelection(await readServerFacts(source), target.schemas);
  const missing = checkPrivileges(facts, target.schemas);
  const settings = await readSettings(source);
  const findings = [
    ...missing,
    ...checkBinlog(facts),
    ...checkReplica(facts),
    ...compareSettings(settings, target),
    ...checkActivity(facts),
  ];
  if (missing.length > 0) return { ...unread, findings };
  const schema = await readSourceSchema(source, target.schemas);
  const bytes = schema.tables.reduce((sum, table) => sum + table.bytes, 0);
  const packetBytes = Number(facts.variables.get('max_allowed_packet'));
  const packetLimit = Number(wholeNumber(configured(target, 'max_allowed_packet') ?? '64M'));
  const accounts = await readSourceAccounts(source, target.schemas);
  findings.push(
    ...checkRetention(facts, bytes),
    ...checkSelection(schema, [...(await listSchemas(source)).keys()], target.schemas),
    ...checkTables(schema),
    ...(await checkExpressions(source, schema.tables, settingsThatDiffer(settings, target))),
    ...checkDefinitions(schema, seriesOf(target.series), target.classicHashing ?? true),
    ...checkEvents(schema, facts.variables.get('event_scheduler') ?? 'ON'),
    ...checkRowSize(schema, packetBytes, packetLimit),
    ...checkReadOnly(accounts.accounts, facts.provider),
    ...planSourceAccounts(accounts, target).findings,
  );
  return { version, tables: schema.tables.length, bytes, findings };
}

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /error (1045|1130|3118|1862)/,
    'Check the user and password, and that the account is unlocked and may connect from this address.',
  ],
  [
    /error 1524/,
    'Check that the user exists and uses caching_sha2_password. MySQL 8.4 also gives this error for unknown users.',
  ],
  [/error 3159/, 'The source requires TLS. Choose a TLS mode other than Disabled.'],
  [
    /does not support secure/i,
    'Enable TLS on the source, or choose the TLS mode Disabled if the network is trusted.',
  ],
  [
    /certificate|altnames|ssl|tls/i,
    "Check the CA and that the source's certificate names this host. The source must support TLS 1.2.",
  ],
  [/MySQL error/, 'Correct this on the source, and run the check again.'],
];

function unreachable({ host, port }: ServerLogin, cause: SqlError): SourceFinding {
  const fix = ADVICE.find(([pattern]) => pattern.test(cause.message))?.[1];
  return error(
    'SourceUnreachable',
    `Cannot read the source at ${host}:${port}: ${cause.message}.`,
    fix ?? 'Check the host and port, and that firewalls and network policies allow the connection.',
  );
}
