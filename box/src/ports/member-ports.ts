import { ADMIN_PORT, MEMBER_PORTS } from '@radondb/api';
import { PortInUseError } from '../errors.ts';
import { portsInUse } from './require-free.ts';

/**
 * Members have addresses of their own and the same ports everywhere. Nobody else uses these addresses, but whoever listens at all
 * addresses of this machine has these ports at them too, and members would try in vain for as long as it runs.
 *
 * @param address of a pod that does not run
 * @throws PortInUseError
 */
export async function requireMemberPorts(
  address: string,
  ports: Readonly<Record<string, number>> = { ...MEMBER_PORTS, admin: ADMIN_PORT },
): Promise<void> {
  const named = Object.entries(ports).map(([what, port]) => ({ port, what }));
  const complaints = await portsInUse(address, named);
  if (complaints.length === 0) return;
  throw new PortInUseError(
    `${complaints.join('\n')}\nMembers need these ports on their own loopback addresses, but another process listens on all addresses of this machine. ` +
      'Stop it, or bind it to one address (docker run -p 127.0.0.1:3306:3306), then start again.',
  );
}
