/** Runs one copy in a process of its own, as the agent's worker does. */
import { copySource } from '../../migration/src/copy/copy-source.ts';

const logins = JSON.parse(process.env['LOGINS'] ?? '');
const result = await copySource(logins, { signal: new AbortController().signal });
const { user, system } = process.cpuUsage();
process.stdout.write(JSON.stringify({ ...result, cpuSeconds: (user + system) / 1e6 }));
