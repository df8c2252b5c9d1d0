import { findOnPath } from '@radondb/scripts';

/** The `skip` option of a test that needs these Debian programs: false when all are installed. */
export async function skipWithout(...programs) {
  for (const program of programs)
    if ((await findOnPath(program, process.env)).length === 0)
      return `${program} is not installed (.ci/run names its Debian package)`;
  return false;
}
