import { FOURTH_RELEASE } from '../../../compatibility/released.ts';
import { testClusterOf } from '../../../compatibility/upgrade-cluster.ts';

testClusterOf(FOURTH_RELEASE);
