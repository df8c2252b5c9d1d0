/** `update-surface.ts [ROOT]`: adds the public names of a tree to the listing. It removes none. */
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { CURRENT_ROOT } from './released.ts';
import { LISTING, listedSurface, surfaceOf } from './surface.ts';

const HEADER = `# Released names that programs depend on. Never remove a line. To add the current names, run
# node --conditions=@radondb/source test/compatibility/update-surface.ts
`;

const listed = await listedSurface();
const names = new Set([...listed, ...(await surfaceOf(resolve(process.argv[2] ?? CURRENT_ROOT)))]);
await writeFile(LISTING, `${HEADER}${[...names].toSorted().join('\n')}\n`);
process.stdout.write(`${names.size - listed.length} names added, ${names.size} listed\n`);
