/**
 * The engine of expression checks under reducer versions 8 and 9. It folds the old logs that a replay or an upgraded node
 * reads. Its results must never change.
 */

import type { Engine } from '../conditions/engine.ts';
import { evaluationOf } from './named-evaluation.ts';
import { evaluateNamed, markListedInstances } from './named-instances.ts';
import { evaluateSeries, evaluationOfSeries, trackWithReading } from './readings.ts';

export const LEGACY_ENGINE: Engine = {
  withReading: trackWithReading,
  evaluateSeries,
  evaluateNamed,
  markListed: markListedInstances,
  evaluationOfSeries,
  evaluationOfNamed: evaluationOf,
};
