/**
 * What becomes of this process when its output cannot be written. `radondb status | head`: who reads no more wants no more. Anything else, such as a full disk, is
 * a failure. `up` goes on all the same: after Ctrl-C in `npm start | tee log` nobody reads, and its members have yet to be stopped in order.
 */
export function endWhenUnread(args: readonly string[]): void {
  for (const stream of [process.stdout, process.stderr])
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // An import or a drill must not stop halfway, and a dump does not need its progress to be read.
      if (args[0] === 'up' || args[0] === 'import' || args[0] === 'drill') return;
      if (args[0] === 'dump' && stream === process.stderr) return;
      // A dump that was cut short is a failure, also when its reader has gone.
      const isUnread = error.code === 'EPIPE' && args[0] !== 'dump';
      if (!isUnread && stream === process.stdout)
        process.stderr.write(`error: Cannot write to standard output: ${error.message}\n`);
      process.exit(isUnread ? 0 : 1);
    });
}
