/** `npm start` with its own small Kubernetes API. */
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import { describeLocalKubernetes } from './local-kubernetes/suite.ts';

describeLocalKubernetes({
  name: 'a cluster of npm start, through kubectl',
  skip: await whyNoControlPlane(),
  up: [],
});
