import { THIRD_RELEASE } from '../../../compatibility/released.ts';
import { testClusterOf } from '../../../compatibility/upgrade-cluster.ts';

testClusterOf(THIRD_RELEASE);
