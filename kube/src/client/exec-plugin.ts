/**
 * Credentials from a plugin that a kubeconfig names, as kubectl asks for them. client-node's own keeps the plugin's words to itself, so that nobody
 * reads the code to sign in with, and gives it nothing to read an answer from.
 */
import { spawn } from 'node:child_process';
import type { RequestOptions } from 'node:https';
import type { User } from '@kubernetes/client-node';
import { EXEC_PLUGIN } from './kubeconfig-files.ts';

/** A person who reads what a plugin says, and can answer where the input is a terminal. */
export interface Person {
  readonly canAnswer: boolean;
}

interface Plugin {
  readonly apiVersion?: string;
  readonly command?: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
  readonly interactiveMode?: 'Never' | 'IfAvailable' | 'Always';
  readonly installHint?: string;
}

interface Credential {
  readonly token?: string;
  readonly clientCertificateData?: string;
  readonly clientKeyData?: string;
  readonly expirationTimestamp?: string;
}

/** Of client-node. It remembers what it was given until that expires. @param person null: nobody looks */
export class ExecPlugin {
  readonly #person: Person | null;
  #known: Promise<Credential> | null = null;

  constructor(person: Person | null) {
    this.#person = person;
  }

  isAuthProvider(user: User): boolean {
    return user.authProvider?.name === EXEC_PLUGIN;
  }

  async applyAuthentication(user: User, options: RequestOptions): Promise<void> {
    const plugin = user.authProvider.config.plugin as Plugin;
    const known = this.#known;
    if (known !== null && isOver(await known) && this.#known === known) this.#known = null;
    // Who asks meanwhile gets the same: a person signs in once.
    this.#known ??= ask(plugin, this.#person);
    const asked = this.#known;
    const credential = await asked.catch((error: unknown) => {
      if (this.#known === asked) this.#known = null;
      throw error;
    });
    const { token, clientCertificateData: cert, clientKeyData: key } = credential;
    if (cert !== undefined) options.cert = cert;
    if (key !== undefined) options.key = key;
    if (token !== undefined)
      options.headers = { ...options.headers, Authorization: `Bearer ${token}` };
  }
}

function isOver({ expirationTimestamp }: Credential): boolean {
  return expirationTimestamp !== undefined && Date.parse(expirationTimestamp) <= Date.now();
}

async function ask(plugin: Plugin, person: Person | null): Promise<Credential> {
  const { command = '', args, env, apiVersion, interactiveMode, installHint } = plugin;
  const interactive = interactiveMode !== 'Never' && person?.canAnswer === true;
  if (interactiveMode === 'Always' && !interactive)
    throw new Error(`${command} has to ask a person, and the input is no terminal`);
  const info = { apiVersion, kind: 'ExecCredential', spec: { interactive } };
  const child = spawn(command, args ?? [], {
    env: {
      // Where it finds its programs, its home and what else it was set up with.
      ...process.env,
      ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
      KUBERNETES_EXEC_INFO: JSON.stringify(info),
    },
    stdio: [interactive ? 'inherit' : 'ignore', 'pipe', person === null ? 'pipe' : 'inherit'],
  });
  let answer = '';
  let complaint = '';
  child.stdout?.setEncoding('utf8').on('data', (text: string) => (answer += text));
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (complaint += text));
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', (cause) => {
      const hint = installHint === undefined ? '' : `. ${installHint.trim()}`;
      reject(new Error(`${command} cannot be started: ${cause.message}${hint}`, { cause }));
    });
    child.once('close', resolve);
  });
  if (code !== 0) throw new Error(`${command} has failed (${code}) ${complaint}`.trim());
  return credentialOf(command, answer);
}

function credentialOf(command: string, answer: string): Credential {
  let status: Credential | undefined;
  try {
    status = JSON.parse(answer).status;
  } catch {
    // Its text may hold a token: it is not repeated.
  }
  if (status?.token !== undefined || status?.clientCertificateData !== undefined) return status;
  throw new Error(`${command} has given no credentials`);
}
