import { canonicalNetwork, isIP, isIPv4 } from '../ip.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import type { MysqlUser } from '../v1/mysql-user.ts';
import { forbidden, invalid } from './problems.ts';
import type { UserRule } from './rule.ts';

/** Rejects hosts that pass the schema's pattern but can never match a client. */
export const checkHosts: UserRule = ({ spec: { hosts } }) =>
  hosts.flatMap((host, index): readonly FieldProblem[] => {
    const wrong = hostProblem(host);
    return wrong === undefined ? [] : [invalid(`spec.hosts[${index}]`, wrong)];
  });

/** MySQL masks only the address of the client, and ignores an empty mask. */
export function checkHostNetworks({ spec: { hosts = [] } }: MysqlUser): readonly FieldProblem[] {
  return hosts.flatMap((host, index) => {
    const [address = '', mask] = host.split('/');
    if (mask === undefined || hostProblem(host) !== undefined) return [];
    const [dotted = ''] = isIPv4(mask)
      ? [mask]
      : canonicalNetwork(`255.255.255.255/${mask}`).split('/');
    const [own = [], masks = []] = [address, dotted].map((it) => it.split('.').map(Number));
    const network = own.map((it, at) => it & (masks[at] ?? 0)).join('.');
    const isEmpty = masks.every((it) => it === 0);
    if (!isEmpty && network === own.join('.')) return [];
    const meant = isEmpty ? '%' : `${network}/${mask}, or ${address} for one host`;
    return forbidden(`spec.hosts[${index}]`, `${host} matches no client: write ${meant}`);
  });
}

function hostProblem(host: string): string | undefined {
  const [address = '', mask] = host.split('/');
  if (mask !== undefined) {
    const isMask = isIPv4(mask) || (/^\d{1,2}$/.test(mask) && Number(mask) <= 32);
    if (isIPv4(address) && isMask) return undefined;
    return `${host} is not a network: write 10.0.0.0/16 or 10.0.0.0/255.255.0.0`;
  }
  if (/[%_]/.test(address) || isIP(address)) return undefined;
  return `${host} is not an address: write one like 10.0.0.7, a pattern like 10.0.%, or %`;
}
