/** Gives the run's seed to every property test of this process that has none of its own. */
import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['RADONDB_TEST_SEED'] || 1) });
