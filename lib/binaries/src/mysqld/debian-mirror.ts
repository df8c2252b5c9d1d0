import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type AptSource, parseDeb822Sources, parseOneLineSources } from './apt-sources.ts';

/** The Debian mirror that the host's apt is configured with, and the key that signs it. */
export type DebianMirror = { readonly uri: string; readonly signedBy: string | null };

const RELEASES = new Set(
  (
    'stretch buster bullseye bookworm trixie forky duke sid ' +
    'oldoldstable oldstable stable testing unstable'
  ).split(' '),
);

/** Reads `sources.list` and `sources.list.d`; a folder without them gives an empty list. */
export async function readAptSources(etcApt: string): Promise<AptSource[]> {
  const parts = await readdir(join(etcApt, 'sources.list.d')).catch(() => []);
  const files = ['sources.list', ...parts.toSorted().map((name) => `sources.list.d/${name}`)];
  const sources: AptSource[] = [];
  for (const file of files.filter((name) => /\.(list|sources)$/.test(name))) {
    const text = await readFile(join(etcApt, file), 'utf8').catch(() => '');
    sources.push(
      ...(file.endsWith('.sources') ? parseDeb822Sources(text) : parseOneLineSources(text)),
    );
  }
  return sources;
}

/**
 * Returns the Debian mirror among the sources, or null if there is none, as on Ubuntu. Vendors also
 * use Debian's suite names, so sources are ranked by traits of the official archive: an updates
 * suite, the name of the keyring, and a path that ends in /debian.
 */
export function chooseDebianMirror(sources: readonly AptSource[]): DebianMirror | null {
  const ranked = sources
    .filter(
      (it) => it.suites.some((suite) => RELEASES.has(suite)) && it.components.includes('main'),
    )
    .flatMap(({ uris, signedBy, suites }) =>
      uris.map((uri) => ({ mirror: { uri, signedBy }, suites })),
    )
    .map((it) => ({ ...it, likeness: likenessToDebian(it.mirror, sources) }))
    // Vendors use `stable main` on Ubuntu too. A company's mirror may have only Debian's code name.
    .filter((it) => it.likeness > 0 || it.suites.some((suite) => !/stable|testing/.test(suite)))
    .toSorted((left, right) => right.likeness - left.likeness);
  return ranked[0]?.mirror ?? null;
}

function likenessToDebian(mirror: DebianMirror, sources: readonly AptSource[]): number {
  const hasUpdates = sources.some(
    (it) => it.uris.includes(mirror.uri) && it.suites.some((suite) => suite.endsWith('-updates')),
  );
  const hasDebianKey = /debian-archive/.test(mirror.signedBy ?? '');
  const isDebianFolder = /\/debian\/?$/.test(mirror.uri);
  return (hasUpdates ? 4 : 0) + (hasDebianKey ? 2 : 0) + (isDebianFolder ? 1 : 0);
}
