import type { ProblemRule } from './rule.ts';
import { checkSchedule } from './schedule.ts';

export const checkVerify: ProblemRule = ({ spec: { verify } }) =>
  verify === undefined
    ? []
    : checkSchedule(verify, { path: 'spec.verify', consequence: 'no comparison would ever run' });
