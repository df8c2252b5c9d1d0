/** Chooses the proxy for a server from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, as kubectl does. */
import { BlockList, isIP } from 'node:net';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the URL of the proxy, or null for a direct connection. */
export function proxyOf(url: string, env: Environment): string | null {
  const server = new URL(url);
  const variable = server.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const proxy = readVariable(env, variable);
  const host = server.hostname.replace(/^\[|\]$/g, '').toLowerCase();
  if (proxy === '' || isLocal(host)) return null;
  const port = server.port || (server.protocol === 'https:' ? '443' : '80');
  const exceptions = readVariable(env, 'NO_PROXY').toLowerCase().split(',');
  if (exceptions.some((it) => matchesNoProxy(it.trim(), host, port))) return null;
  return /^[a-z][a-z\d]*:\/\//i.test(proxy) ? proxy : `http://${proxy}`;
}

function readVariable(env: Environment, name: string): string {
  return env[name] || env[name.toLowerCase()] || '';
}

function isLocal(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}

/**
 * A NO_PROXY entry is `*`, a CIDR block, an IP address, or a domain including its subdomains.
 * `.domain` matches only the subdomains. A port may follow an address or a domain.
 */
function matchesNoProxy(exception: string, host: string, port: string): boolean {
  if (exception === '' || exception === '*') return exception === '*';
  const [network = '', bits] = exception.split('/');
  if (bits !== undefined) return isInNetwork(host, network, Number(bits));
  const [, name = exception, requiredPort = port] = /^\[?(.+?)\]?:(\d+)$/.exec(exception) ?? [];
  if (isIP(exception) !== 0) return exception === host;
  if (requiredPort !== port) return false;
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
