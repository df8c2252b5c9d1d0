/**
 * Processor seconds that this process has used. Unlike elapsed time it does not grow on a busy
 * machine. Compare it with a bound that only a worse complexity class can exceed.
 */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
