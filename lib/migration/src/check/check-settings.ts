/** Compares the settings that change what an application's SQL means. It only reads from the source. */
import type { SourceFinding } from '@radondb/api/agent-protocol';
import type { ByteConnection } from '@radondb/mysql/client';
import { compareSettings, type SettingsTarget, type SourceSettings } from './setting-rules.ts';
import { sampleTimes } from './time-zone.ts';

/**
 * Takes two round trips. An error (`TimeZoneDiffers`, `LetterCaseDiffers`) must block the copy and
 * the cutover. The other findings are warnings.
 *
 * @throws SqlError
 */
export async function checkSettings(
  source: ByteConnection,
  target: SettingsTarget,
): Promise<SourceFinding[]> {
  return compareSettings(await readSettings(source), target);
}

export async function readSettings(source: ByteConnection): Promise<SourceSettings> {
  const listed = await source.rows('SHOW GLOBAL VARIABLES');
  const times = sampleTimes(Date.now());
  const offsets = times.map((ms) => {
    const utc = `'${new Date(ms).toISOString().slice(0, 19)}'`;
    return `TIMESTAMPDIFF(MINUTE, ${utc}, CONVERT_TZ(${utc}, '+00:00', @@GLOBAL.time_zone))`;
  });
  const [[defaultCollation = '', ...minutes] = []] = await source.rows(
    `SELECT DEFAULT_COLLATE_NAME, ${offsets.join(', ')} FROM information_schema.CHARACTER_SETS
      WHERE CHARACTER_SET_NAME = @@GLOBAL.character_set_server`,
  );
  return {
    variables: new Map(listed.map(([name = '', value = '']) => [name, value])),
    defaultCollation,
    offsets: times.map((ms, at) => [ms, Number(minutes[at])]),
  };
}
