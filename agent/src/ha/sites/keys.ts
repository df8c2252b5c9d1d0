/** The contents of the link Secret, and everything that is derived from its shared key. */
import { createHmac, timingSafeEqual, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createSecureContext, type SecureContext } from 'node:tls';
import { LINK_FILES } from '@radondb/api';
import { LINK_REASONS, parseSiteToken, type SiteToken } from '@radondb/api/agent-protocol';
import { messageOf } from '@radondb/runtime';
import type { Promotion } from '../core/site-step.ts';
import { LinkError } from './protocol.ts';

const MIN_KEY_LENGTH = 32;
const REPAIR = 'Run radondb site pair --secrets-only to write it again.';

export type DatedPromotion = Promotion & { readonly atMs: number };
export type LinkFiles = Readonly<Partial<Record<string, string>>>;

/** A file that cannot be read is left out. */
export async function readLinkFiles(folder: string): Promise<LinkFiles> {
  const read = async (name: string): Promise<[string, string | undefined]> => [
    name,
    await readFile(join(folder, name), 'utf8').catch(() => undefined),
  ];
  return Object.fromEntries(await Promise.all(Object.values(LINK_FILES).map(read)));
}

export class LinkKeys {
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string };
  readonly #sharedKey: string;

  /** @throws LinkError if the files are incomplete, unusable or issued for another site */
  constructor(files: LinkFiles, site: string) {
    const missing = Object.values(LINK_FILES).filter((name) => files[name] === undefined);
    if (missing.length > 0)
      throw new LinkError(
        LINK_REASONS.secretMissing,
        `The Secret in spec.sites.secretName is missing or lacks ${missing.join(', ')}. ${REPAIR}`,
      );
    const file = (name: string): string => (files[name] ?? '').trim();
    const { ca, certificate, key, sharedKey } = LINK_FILES;
    this.tls = { ca: file(ca), cert: file(certificate), key: file(key) };
    this.#sharedKey = file(sharedKey);
    const problem = this.#problem(site);
    if (problem !== null)
      throw new LinkError(
        LINK_REASONS.secretInvalid,
        `The Secret in spec.sites.secretName cannot be used: ${problem}. ${REPAIR}`,
      );
  }

  /** Equal at two sites exactly if their shared keys are equal. */
  get id(): string {
    return this.digest('key id', '');
  }

  /** MySQL accepts at most 32 characters for a replication password. */
  get password(): string {
    return this.digest('link account', '').slice(0, 32);
  }

  get secureContext(): SecureContext {
    return createSecureContext(this.tls);
  }

  digest(purpose: string, text: string): string {
    return createHmac('sha256', this.#sharedKey).update(`${purpose}\0${text}`).digest('hex');
  }

  seal({ term, to, gtids }: SiteToken): string {
    return this.#sign('token', { term, to, gtids });
  }

  open(text: string): SiteToken | null {
    const value = this.#verify('token', text);
    return value === null ? null : parseSiteToken(value);
  }

  sealPromotion(promotion: DatedPromotion): string {
    return this.#sign('promotion', promotion);
  }

  openPromotion(text: string): DatedPromotion | null {
    return this.#verify('promotion', text) as DatedPromotion | null;
  }

  #sign(purpose: string, value: object): string {
    const body = Buffer.from(JSON.stringify(value)).toString('base64url');
    return `${body}.${this.digest(purpose, body)}`;
  }

  /** Ignores white space, which an editor adds when it wraps a token. */
  #verify(purpose: string, text: string): unknown {
    const [, body, signature] = /^([\w-]+)\.([0-9a-f]{64})$/.exec(text.replace(/\s/g, '')) ?? [];
    if (body === undefined || signature === undefined) return null;
    if (!timingSafeEqual(Buffer.from(signature), Buffer.from(this.digest(purpose, body))))
      return null;
    return JSON.parse(Buffer.from(body, 'base64url').toString());
  }

  #problem(site: string): string | null {
    if (this.#sharedKey.length < MIN_KEY_LENGTH)
      return `${LINK_FILES.sharedKey} must have at least ${MIN_KEY_LENGTH} characters`;
    try {
      createSecureContext(this.tls);
      const { subject } = new X509Certificate(this.tls.cert);
      const name = /^CN=(.*)$/m.exec(subject)?.[1];
      return name === site ? null : `its certificate was issued for ${name}, not for ${site}`;
    } catch (error) {
      return `${LINK_FILES.certificate} and ${LINK_FILES.key} are not a certificate and its key (${messageOf(error)})`;
    }
  }
}
