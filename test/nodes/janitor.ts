/**
 * Removes the folder and the control groups when this process is gone, however it went. Processes, mounts, links and rules need nobody: they
 * end with their namespaces.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

/** A control group is busy until the kernel has buried its last process. */
const CLEAN = `
mkdir -p $(for top in $GROUPS_IN; do echo "$top/$GROUP"; done)
echo ready
cat >/dev/null
tries=0
while :; do
  for top in $GROUPS_IN; do
    [ -d "$top/$GROUP" ] && find "$top/$GROUP" -depth -type d -exec rmdir {} + 2>/dev/null
  done
  left=$(find $GROUPS_IN -maxdepth 1 -name "$GROUP")
  for disk in "$FOLDER"/*.img; do [ -f "$disk" ] && umount -l "\${disk%.img}"; done 2>/dev/null
  rm -rf "$FOLDER" 2>/dev/null
  [ -z "$left" ] && [ ! -e "$FOLDER" ] && exit 0
  tries=$((tries + 1))
  if [ $tries -gt 200 ]; then echo "what stays: $left $(ls -d "$FOLDER" 2>/dev/null)" >&2; exit 1; fi
  sleep 0.1
done
`;

export interface Janitor {
  readonly folder: string;
  /** The control group that everything of the nodes belongs below; the same in every hierarchy. */
  readonly controlGroup: string;
  /** @throws Error naming what stays */
  clean(): Promise<void>;
}

export async function hireJanitor(controlGroupTops: readonly string[]): Promise<Janitor> {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-nodes-'));
  const controlGroup = basename(folder);
  const env = {
    PATH: process.env['PATH'],
    ...{ FOLDER: folder, GROUP: controlGroup, GROUPS_IN: controlGroupTops.join(' ') },
  };
  // A session of its own: Ctrl-C is not for it. The pipe closes when we are gone.
  const child = spawn('sh', ['-c', CLEAN], { env, detached: true, stdio: 'pipe' });
  let said = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (said += text));
  const ended = once(child, 'close');
  await Promise.race([once(child.stdout, 'data'), ended]);
  if (child.exitCode !== null) throw new Error(`no control groups can be made: ${said}`);
  return {
    folder,
    controlGroup: `/${controlGroup}`,
    clean: async () => {
      child.stdin.end();
      await ended;
      if (child.exitCode !== 0) throw new Error(said.trim());
    },
  };
}
