import { SIXTH_RELEASE } from '../../../compatibility/released.ts';
import { testClusterOf } from '../../../compatibility/upgrade-cluster.ts';

testClusterOf(SIXTH_RELEASE);
