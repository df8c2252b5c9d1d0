/** Measures the load by which the controller adds and removes readers. */
import type { Feature } from '../../feature.ts';
import { measureLoad } from './measure-load.ts';

export const autoscaling: Feature = { tasks: [measureLoad] };
