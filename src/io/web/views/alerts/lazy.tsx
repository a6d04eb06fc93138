/**
 * Lazy wrappers for the components that the first rows of the list do not need. Their code
 * is loaded on first use, so that the list appears sooner.
 */

import { lazy } from '../../components/lazy.tsx';

export const LazySelection = lazy(async () => (await import('./actions/selection.tsx')).Selection);

export const LazyAckMine = lazy(async () => (await import('./after-rows.ts')).AckMine);

export const LazyBreakdown = lazy(async () => (await import('./after-rows.ts')).Breakdown);

export const LazyProgress = lazy(async () => (await import('./after-rows.ts')).Progress);

export const LazyMyTeams = lazy(async () => (await import('./after-rows.ts')).MyTeams);

export const LazyColumns = lazy(async () => (await import('./list/columns.tsx')).Columns);

export const LazyDetail = lazy(async () => (await import('./detail/detail.tsx')).AlertDetail);

export const LazyFirstSteps = lazy(async () => (await import('./first-steps.tsx')).FirstSteps);

export const LazyNotFiring = lazy(async () => (await import('./detail/not-firing.tsx')).NotFiring);
