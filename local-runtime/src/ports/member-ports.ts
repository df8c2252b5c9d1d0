import { ADMIN_PORT, MEMBER_PORTS } from '@radondb/api';
import { PortInUseError } from '@radondb/runtime/command';
import { portsInUse } from './require-free.ts';

/**
 * Checks the fixed ports that every member uses on its own loopback address. A process that listens
 * on the wildcard address blocks them for all members, which would then never start.
 * @param address the address of a pod that is not running
 * @throws PortInUseError
 */
export async function requireMemberPorts(
  address: string,
  ports: Readonly<Record<string, number>> = { ...MEMBER_PORTS, admin: ADMIN_PORT },
): Promise<void> {
  const named = Object.entries(ports).map(([what, port]) => ({ port, what }));
  const conflicts = await portsInUse(address, named);
  if (conflicts.length === 0) return;
  throw new PortInUseError(
    `${conflicts.join('\n')}\nMembers need these ports on their own loopback addresses, but another process listens on all addresses of this machine. ` +
      'Stop it, or bind it to one address (docker run -p 127.0.0.1:3306:3306), then start again.',
  );
}
