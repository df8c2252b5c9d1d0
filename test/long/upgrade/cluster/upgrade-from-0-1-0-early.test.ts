import { FIRST_RELEASE } from '../../../compatibility/released.ts';
import { testClusterOf } from '../../../compatibility/upgrade-cluster.ts';

testClusterOf(FIRST_RELEASE);
