/** Series and the results of checks on them: names, breaches, the time of the last reading. */

import { labelsText } from '../../commands/labels.ts';
import { rowAt, rowsOf, type Pages } from '../store/pages.ts';
import type { AppliedConfig } from './config.ts';
import type { Facts } from './facts.ts';
import { numbered, section, type StoredForm } from './layout.ts';

/** The breaches of one series, in the order of the ids of their checks. */
export type SeriesBreaches = readonly Breach[];

export interface Breach {
  readonly checkId: number;
  /** The time of the first reading in breach. */
  readonly since: number;
  /** The value of that reading; 0 for `missing`. */
  readonly value: number;
  /**
   * When `for` ends, without later gaps: see `gaps.ts`. 0 once the alert fires, and {@link DEFERRED_FIRES_AT} while it
   * is deferred.
   */
  readonly firesAt: number;
  /** The length of the gaps up to `firesAt`; absent without any. */
  readonly gapsMs?: number;
}

/** Stands for a time, because a separate field would enlarge every breach. */
export const DEFERRED_FIRES_AT = -1;

/** Whether `for` has elapsed and the alert waits for capacity. */
export function isDeferred({ firesAt }: Pick<Breach, 'firesAt'>): boolean {
  return firesAt === DEFERRED_FIRES_AT;
}

/** The breach of one check among those of a series. */
export function breachOf(
  breaches: SeriesBreaches | undefined,
  checkId: number,
): Breach | undefined {
  if (breaches === undefined) return undefined;
  let low = 0;
  let high = breaches.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const breach = breaches[middle] as Breach;
    if (breach.checkId === checkId) return breach;
    if (breach.checkId < checkId) low = middle + 1;
    else high = middle;
  }
  return undefined;
}

type StoredBreach = Omit<Breach, 'checkId'>;

/** Stores have each breach under the id of its check. In memory, such an object takes up to 12 kB. */
const BY_CHECK: StoredForm<SeriesBreaches> = {
  stored: (breaches, underKeys) =>
    underKeys({ keys: breaches.map(({ checkId }) => checkId), rows: breaches.map(storedBreach) }),
  restored: (stored) =>
    Object.entries(stored as Readonly<Record<number, StoredBreach>>).map(([key, breach]) => ({
      checkId: Number(key),
      ...storedBreach(breach),
    })),
};

function storedBreach({ since, value, firesAt, gapsMs }: StoredBreach): StoredBreach {
  return gapsMs === undefined ? { since, value, firesAt } : { since, value, firesAt, gapsMs };
}

/** Names of series by id. A name is never changed; a removed series frees its id. */
export const SERIES = { ...numbered<string>(), counted: 'always', section: null } as const;

/** Breaches by series id; a series without a breach has no row. */
export const BREACHES = {
  ...numbered(BY_CHECK),
  counted: 'never',
  section: section('PENDING AND FIRING CHECKS', shownBreaches, [
    { title: 'SERIES', cell: ({ series }) => series },
    { title: 'SINCE', cell: ({ since }, timeText) => timeText(since) },
    {
      title: 'FIRES',
      cell: ({ firesAt }, timeText) => {
        if (isDeferred({ firesAt })) return 'deferred';
        return firesAt === 0 ? 'fires' : timeText(firesAt);
      },
    },
    { title: 'VALUE', cell: ({ value }) => String(value) },
    { title: 'CHECK', cell: ({ check }) => check },
  ]),
} as const;

/** The newest reading of a series in breach; absent while each of its breaches began with that value. */
export const VALUES = { ...numbered<number>(), counted: 'never', section: null } as const;

/** The series that have a deferred breach, so that finding one does not read those that fire. */
export const DEFERRED = { ...numbered<true>(), counted: 'never', section: null } as const;

/** The coarse time of the last reading, only of series that a `missing` check watches. */
export const SEEN = { ...numbered<number>(), counted: 'never', section: null } as const;

interface ShownBreach extends StoredBreach {
  readonly series: string;
  readonly check: string;
}

/** A damaged snapshot may lack the page with the name of a series or of a check: then its id is shown. */
function* shownBreaches(state: {
  readonly breaches: Pages<SeriesBreaches>;
  readonly series: Pages<string>;
  readonly values: Pages<number>;
  readonly config: AppliedConfig | null;
  readonly facts: Facts;
}): Generator<ShownBreach> {
  const checks = new Map(Object.entries(state.facts.checkIds).map(([key, id]) => [id, key]));
  const withoutReading = new Set(
    (state.config?.command.config.checks ?? [])
      .filter(({ condition }) => condition.kind === 'missing')
      .map(({ labels }) => labelsText(labels)),
  );
  // oxlint-disable-next-line walks/in-steps -- tools print it
  for (const [id, breaches] of rowsOf(state.breaches)) {
    const series = rowAt(state.series, id) ?? `series ${id}`;
    for (const { checkId, ...breach } of breaches) {
      const check = checks.get(checkId) ?? `check ${checkId}`;
      const newest = withoutReading.has(check) ? undefined : rowAt(state.values, id);
      yield { ...breach, value: newest ?? breach.value, series, check };
    }
  }
}
