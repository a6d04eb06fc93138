/**
 * Admits the new series in readings, within `max_series` and the memory budget. New names can wait long for their
 * entry, so they are checked three times: when they arrive, when they are queued, and when they are folded.
 *
 * Readings without new names cost no lookup. The fold enforces `max_series` exactly, and the names that it refuses are
 * reported like any other refusal.
 */

import type { OnReadingsLost } from '#base/ports/ingest.ts';
import type { Observe } from '#commands/input/observe.ts';
import { seriesTotal } from '#fold/sources/series/series-ids.ts';
import { stateLimitsOf } from '#state/state-limits.ts';
import type { State } from '#state/state.ts';
import { settleProposal, type ProposalQueue } from '../proposals/proposals.ts';
import type { Refusal } from '../proposals/proposer-modules.ts';
import type { Proposer } from '../proposals/proposer.ts';
import { namesIn } from '../proposals/reading-parts.ts';
import { onlyReadings } from '../proposals/valid-readings.ts';
import type { WaitingNamesModules } from '../proposals/waiting-names.ts';
import { noMemoryFor, refuse, type AdmissionContext, type Admitted } from './context.ts';

export const NO_MEMORY_FOR_BREACHES =
  'the heap has no room for the breaches of new series, if all checks on all series breach at once ' +
  '(raise --max-old-space-size in NODE_OPTIONS or the memory limit of the container, or let the checks watch fewer series)';

/** Removes the readings of new series if a limit is reached. Reserves nothing. */
export function checkSeries(
  readings: Observe,
  context: AdmissionContext,
): Admitted & { readonly command: Observe | null } {
  const refusal = refusalOfNames(readings, context);
  return refusal === null ? { command: readings, refusal } : onlyKnown(readings, refusal, context);
}

/**
 * Like {@link checkSeries}, for readings that are about to be queued. It also reserves memory for the possible breaches
 * of the new series.
 */
export function reserveSeries(readings: Observe, context: AdmissionContext): Admitted {
  const admitted = checkSeries(readings, context);
  if (admitted.refusal !== null || readings.names.length === 0) return admitted;
  const { budget } = context;
  // Nearly all names are really new, so filter out the known names only if the whole list does not fit.
  const bytes = budget.reserve(readings.names) ?? budget.reserve(newNames(readings, context));
  if (bytes !== null) return { ...admitted, release: () => budget.release(bytes) };
  const count = newNames(readings, context).length;
  return onlyKnown(readings, refuse(context, 'memory', count, NO_MEMORY_FOR_BREACHES), context);
}

/** Returns the last stage for offered readings, which reserves their memory and passes them to the proposer. */
export function reservingOffer(
  proposer: Pick<Proposer, 'offer'>,
  context: AdmissionContext,
): WaitingNamesModules['offer'] {
  return (readings, lost, settled) => {
    const { refusal, release } = reserveSeries(readings, context);
    if (refusal !== null) {
      reportLeftOut(refusal, lost);
      return false;
    }
    const isQueued = proposer.offer(readings, lost, (isFolded) => {
      release?.();
      if (isFolded) reportLeftOut(checkSeries(readings, context).refusal, lost);
      settled?.();
    });
    if (!isQueued) release?.();
    return isQueued;
  };
}

/**
 * Returns the refusal for new names that the fold dropped because `max_series` was reached while they waited, or null.
 */
export function refusalByFold(readings: Observe, context: AdmissionContext): Refusal | null {
  return hasAllSeries(context.state()) ? checkSeries(readings, context).refusal : null;
}

/** Refuses the queued proposals with new names, because they may need more memory than is left. */
export function refuseQueuedNames(
  queue: ProposalQueue,
  message: string,
  context: AdmissionContext,
): void {
  for (const proposal of queue.takeNames()) {
    const count = proposal.commands.reduce((sum, command) => sum + namesIn(command), 0);
    settleProposal(proposal, refuse(context, 'memory', count, message));
  }
}

export function reportLeftOut(refusal: Refusal | null, lost: OnReadingsLost): void {
  if (refusal === null) return;
  const { code, leftOut: count = 0, message: sample } = refusal;
  if (count > 0) lost({ code, count, sample });
}

function refusalOfNames(readings: Observe, context: AdmissionContext): Refusal | null {
  if (readings.names.length === 0) return null;
  const state = context.state();
  const isFull = hasAllSeries(state);
  if (!isFull && context.budget.pressure === 'ample') return null;
  const count = newNames(readings, context).length;
  if (count === 0) return null;
  if (!isFull) return refuse(context, 'memory', count, noMemoryFor('series'));
  const message = `there are at least ${stateLimitsOf(state).maxSeries} series already (max_series)`;
  return refuse(context, 'max_series', count, message);
}

function onlyKnown(
  readings: Observe,
  refusal: Refusal,
  { seriesId }: AdmissionContext,
): { readonly command: Observe | null; readonly refusal: Refusal } {
  const { ids, names } = readings;
  const isKnown = names.map((name) => seriesId(name) >= 0);
  const positions: number[] = [];
  for (let i = 0; i < ids.length; i++) {
    const id = ids[i] ?? 0;
    if (id >= 0 || isKnown[-1 - id] === true) positions.push(i);
  }
  const command = positions.length === 0 ? null : onlyReadings(readings, positions);
  return { command, refusal: { ...refusal, leftOut: ids.length - positions.length } };
}

function newNames({ names }: Observe, { seriesId }: AdmissionContext): readonly string[] {
  return names.filter((name) => seriesId(name) < 0);
}

function hasAllSeries(state: State): boolean {
  return seriesTotal(state.facts) >= stateLimitsOf(state).maxSeries;
}
