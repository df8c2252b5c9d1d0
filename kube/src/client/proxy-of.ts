/** Which proxy leads to a server, as HTTPS_PROXY and NO_PROXY say it to kubectl. Pure. */
import { BlockList, isIP } from 'node:net';

type Environment = Readonly<Record<string, string | undefined>>;

/** @returns its URL; null: none does */
export function proxyOf(url: string, env: Environment): string | null {
  const server = new URL(url);
  const variable = server.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const proxy = said(env, variable);
  const host = server.hostname.replace(/^\[|\]$/g, '').toLowerCase();
  if (proxy === '' || isLocal(host)) return null;
  const port = server.port || (server.protocol === 'https:' ? '443' : '80');
  const exceptions = said(env, 'NO_PROXY').toLowerCase().split(',');
  if (exceptions.some((it) => isMeant(it.trim(), host, port))) return null;
  return /^[a-z][a-z\d]*:\/\//i.test(proxy) ? proxy : `http://${proxy}`;
}

function said(env: Environment, name: string): string {
  return env[name] || env[name.toLowerCase()] || '';
}

function isLocal(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}

/** `*`, a network, an address or a domain with everything below it; `.domain` is only what is below. A port may follow. */
function isMeant(exception: string, host: string, port: string): boolean {
  if (exception === '' || exception === '*') return exception === '*';
  const [network = '', bits] = exception.split('/');
  if (bits !== undefined) return isInNetwork(host, network, Number(bits));
  const [, name = exception, only = port] = /^\[?(.+?)\]?:(\d+)$/.exec(exception) ?? [];
  if (isIP(exception) !== 0) return exception === host;
  if (only !== port) return false;
  const domain = name.replace(/^\*\./, '.');
  return domain.startsWith('.')
    ? host.endsWith(domain)
    : host === domain || host.endsWith(`.${domain}`);
}

function isInNetwork(host: string, network: string, bits: number): boolean {
  const family = isIP(network) === 6 ? 'ipv6' : 'ipv4';
  if (isIP(host) === 0 || isIP(network) !== isIP(host)) return false;
  if (!Number.isInteger(bits) || bits < 0 || bits > (family === 'ipv6' ? 128 : 32)) return false;
  const networks = new BlockList();
  networks.addSubnet(network, bits, family);
  return networks.check(host, family);
}
