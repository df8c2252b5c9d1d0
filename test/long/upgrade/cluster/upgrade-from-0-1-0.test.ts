import { SECOND_RELEASE } from '../../../compatibility/released.ts';
import { testClusterOf } from '../../../compatibility/upgrade-cluster.ts';

testClusterOf(SECOND_RELEASE);
