export type ImageReference = {
  /** The scheme, host and port of the registry. */
  readonly origin: string;
  readonly repository: string;
  /** A digest or a tag, or null if the text names neither. */
  readonly version: string | null;
};

const REFERENCE =
  /^(?<scheme>https?:\/\/)?(?<host>[\w.-]+(?::\d+)?)(?<path>(?:\/[a-z0-9][a-z0-9._-]*)+)(?::(?<tag>\w[\w.-]*))?(?:@(?<digest>sha256:[0-9a-f]{64}))?$/;

/** Parses `[http://]HOST/REPOSITORY[:TAG][@DIGEST]`, and returns null for any other text. */
export function parseImageReference(text: string): ImageReference | null {
  const { scheme = 'https://', host, path, tag, digest } = REFERENCE.exec(text)?.groups ?? {};
  if (host === undefined || path === undefined) return null;
  const origin = URL.parse(scheme + (host === 'docker.io' ? 'registry-1.docker.io' : host))?.origin;
  if (origin === undefined) return null;
  return { origin, repository: path.slice(1), version: digest ?? tag ?? null };
}
