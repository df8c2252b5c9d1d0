import { SIXTH_RELEASE } from '../../../compatibility/released.ts';
import { testSamplesOf } from '../../../compatibility/upgrade-samples.ts';

await testSamplesOf(SIXTH_RELEASE);
