import { LAST_RELEASE } from '../../compatibility/released.ts';
import { testClusterOf } from '../../compatibility/upgrade-cluster.ts';

testClusterOf(LAST_RELEASE);
