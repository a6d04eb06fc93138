/**
 * The engine of expression checks under reducer versions 8 and 9. It serves replays of old logs, and clusters whose
 * upgrade is not finalized. Its results must never change.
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
