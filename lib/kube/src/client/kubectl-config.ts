/** Corrects client-node where it differs from kubectl, for our requests and for its port-forward. */
import { Agent, type RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { KubeConfig } from '@kubernetes/client-node';
import { recordOf, recordsIn } from '@radondb/api';
import { readInputFile } from '@radondb/runtime/files';

export class KubectlConfig extends KubeConfig {
  /** client-node drops the fields of a user that it does not know. */
  #users: readonly Readonly<Record<string, unknown>>[] = [];

  /** @param text the JSON of `mergeKubeconfigs` */
  override loadFromString(text: string): void {
    super.loadFromString(text);
    this.#users = recordsIn(JSON.parse(text).users);
  }

  override async applyToHTTPSOptions(options: RequestOptions): Promise<void> {
    const user = this.getCurrentUser();
    // client-node reads these files itself, whatever their size.
    for (const file of [this.getCurrentCluster()?.caFile, user?.certFile, user?.keyFile])
      if (file) await readInputFile(file);
    await super.applyToHTTPSOptions(options);
    const entry = this.#users.find(({ name }) => name === user?.name);
    options.headers = { ...options.headers, ...impersonationOf(recordOf(entry?.['user'])) };
    const { server = '', proxyUrl = '', tlsServerName = '' } = this.getCurrentCluster() ?? {};
    const tls = (options.agent as Agent).options;
    // SNI cannot carry an IP address, and Node.js throws on one.
    if (isIP(tlsServerName) !== 0)
      for (const it of [options, tls]) {
        it.servername = '';
        it.checkServerIdentity = (_: string, certificate: PeerCertificate) =>
          checkServerIdentity(tlsServerName, certificate);
      }
    // The agent of client-node would put the proxy's address into SNI.
    if (server.startsWith('https:') && proxyUrl?.startsWith('https:'))
      options.agent = new Agent({ ...tls, proxyEnv: { HTTPS_PROXY: proxyUrl } });
  }
}

function impersonationOf(user: Readonly<Record<string, unknown>>): Record<string, string[]> {
  const fields: [string, unknown][] = [
    ['User', user['as']],
    ['Uid', user['as-uid']],
    ['Group', user['as-groups']],
  ];
  for (const [key, values] of Object.entries(recordOf(user['as-user-extra']))) {
    const escaped = encodeURIComponent(key).replaceAll('(', '%28').replaceAll(')', '%29');
    fields.push([`Extra-${escaped}`, values]);
  }
  // The API server reads UTF-8, and Node.js sends each character of a header as one byte.
  const asBytes = (value: unknown): string => Buffer.from(String(value)).toString('latin1');
  return Object.fromEntries(
    fields.flatMap(([name, values]) =>
      values ? [[`Impersonate-${name}`, [values].flat().map(asBytes)]] : [],
    ),
  );
}
