/** Prints the costs of an archive of the given size, and the peak memory of its archivers. */
// A real archiver has loaded an SDK too.
import '../../../lib/backup/src/store/s3-bucket.ts';
import { measureCosts } from '../../../lib/backup/test/archiver/an-aged-archive.ts';

const segments = Number(process.argv[2]);
const t = { after: (cleanUp) => process.on('exit', cleanUp) };
const rssMiB = () => Math.round(process.resourceUsage().maxRSS / 1024);
const startMiB = rssMiB();
let peakMiB = 0;
const afterArchivers = () => (peakMiB = rssMiB());
const costs = await measureCosts(t, segments, afterArchivers);
process.stdout.write(JSON.stringify({ costs, startMiB, peakMiB }));
