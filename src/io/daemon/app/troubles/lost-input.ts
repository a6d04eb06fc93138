/**
 * Reports the input that this member loses: the trouble `readings-dropped`, and the trouble `input-refused` for the
 * limits of the state. Most senders show such a loss to nobody.
 */

import { normalSeriesName } from '#base/lib/text/series-name.ts';
import { MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import type { NodeHandle, StateLimitName } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import type { DropReason } from '#connectors/monitors/ingest-counters.ts';
import { expressionChecksOf } from '#fold/sources/conditions/compiled-checks.ts';
import { checksOf, checksOfSeries } from '#state/match/checks.ts';
import { owns, shardOf } from '#state/match/ownership.ts';
import type { State } from '#state/state.ts';
import { DISK_FULL, OVER_RETENTION } from '../../node/admission/admission.ts';

/** A loss is forgotten this long after it last happened. */
const QUIET_MS = 10 * MINUTE_MS;
/** A critical loss is forgotten sooner. Prometheus repeats a refused alert at least twice within this time. */
const CRITICAL_QUIET_MS = 3 * MINUTE_MS;
/** A loss that still happens this long after it began is lasting, and no mere burst or failover. */
const LASTING_MS = 4 * MINUTE_MS;
/** This many dropped readings in each second are compared with the checks. Of the rest, only a sample is compared. */
const LOOKUPS_PER_SECOND = 5_000;
/** The sample is every so-many-th reading. The number is prime, so that a sender's fixed order hides no series. */
const SAMPLE_EVERY = 97;
const SHOWN_NAME_LENGTH_MAX = 200;

interface Words {
  readonly cause: string;
  readonly remedy: string;
}

const INVALID: Words = {
  cause: 'they are malformed',
  remedy: 'Let the sender write each reading as a name, a number and a time.',
};

/**
 * The reasons that are reported. Every other reason leaves no name that a check could match, is normal when a relay
 * restarts or a series moves to another shard, or has a trouble of its own.
 */
const DROPS: Readonly<Partial<Record<DropReason, Words>>> = {
  'bad-line': INVALID,
  'bad-point': INVALID,
  'too-long': INVALID,
  'not-a-number': {
    cause: 'their values are NaN or infinite',
    remedy: 'Let the sender write a number, or no reading.',
  },
  'duplicate-name': {
    cause:
      'a poll of Graphite returns several series with that name, and only one of them can be evaluated',
    remedy: 'Give each series a name of its own, for example with more nodes in aliasByNode.',
  },
  late: {
    cause: 'their timestamps are too old',
    remedy: "Correct the sender's clock, or raise --late-after.",
  },
  'queue-full': {
    cause: 'they arrive faster than the cluster can store them',
    remedy: 'Send fewer readings, or give the members faster disks and processors.',
  },
};

interface Limit extends Words {
  readonly consequence: string;
  /** Whether a lasting refusal wakes somebody. */
  readonly isCritical: boolean;
}

const ALERTS_LOST = 'Nobody is notified of a refused alert.';

/** `max_silences` is not listed, because whoever makes a silence sees the refusal. */
const LIMITS: Readonly<Partial<Record<StateLimitName, Limit>>> = {
  max_series: {
    cause: 'new series, because max_series is reached',
    consequence: 'No check watches a refused series.',
    remedy: 'Raise max_series in the configuration, or lower series_expiry.',
    isCritical: false,
  },
  max_alerts: {
    cause: 'new alerts, because max_alerts is reached',
    consequence: ALERTS_LOST,
    remedy: 'Raise max_alerts in the configuration, or send fewer different alerts.',
    isCritical: true,
  },
  max_open: {
    cause: 'new alerts for an intake, because its max_open is reached',
    consequence: ALERTS_LOST,
    remedy: 'Close alerts of the intake that is full, or raise its max_open.',
    isCritical: true,
  },
  memory: {
    cause: 'input, because a member is low on memory',
    consequence: 'Nobody is notified of what the refused input reports.',
    remedy:
      'Raise --max-old-space-size in NODE_OPTIONS or the memory limit of the container, or lower max_series and max_alerts.',
    isCritical: true,
  },
};

interface Loss {
  /** When the loss began, in epoch milliseconds. */
  readonly since: number;
  /** When the loss first and last happened, in monotonic milliseconds. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** One of the series whose readings were dropped, if the series are known. */
  readonly series: string | undefined;
  /** True if the loss is reported only once it is lasting. */
  readonly mustLast: boolean;
}

export class LostInput {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'now'>;
  readonly #drops = new Map<Words, Loss>();
  readonly #refusals = new Map<Limit, Loss>();
  #node: Pick<NodeHandle, 'troubles' | 'view'> | undefined;
  #lookups = { untilMs: -Infinity, count: 0 };

  constructor(clock: Pick<Clock, 'monotonicMs' | 'now'>) {
    this.#clock = clock;
  }

  /** Sets the node whose checks decide which dropped readings matter. */
  watch(node: Pick<NodeHandle, 'troubles' | 'view'>): void {
    this.#node = node;
  }

  /** Notes dropped readings. `text` returns a line that begins with their series, or else the reason for a full queue. */
  noteDropped(reason: DropReason, text: () => string, isPoll = false): void {
    const words = DROPS[reason];
    if (words === undefined || this.#node === undefined || !this.#takeLookup(words)) return;
    if (reason === 'queue-full') {
      // A full disk and a missing leader have troubles of their own.
      const hasLeader = this.#node.troubles().every(({ kind }) => kind !== 'no-leader');
      const lacksRoom = [DISK_FULL.message, OVER_RETENTION.message].includes(text());
      if (hasLeader && !lacksRoom) this.#note(this.#drops, words, true);
      return;
    }
    const series = normalSeriesName(/\S+/.exec(text())?.[0].replace(/:$/, '') ?? '');
    if (series === null || !isChecked(this.#node.view().state, series)) return;
    // The first poll of a monitor also returns the last points of hosts that have left. They are dropped only once.
    const mustLast = reason === 'late' && isPoll;
    this.#note(this.#drops, words, mustLast, series.slice(0, SHOWN_NAME_LENGTH_MAX).toWellFormed());
  }

  noteRefused(name: StateLimitName, count: number): void {
    const limit = LIMITS[name];
    if (limit !== undefined && count > 0) this.#note(this.#refusals, limit, false);
  }

  /** Returns at most one trouble of each kind. `member` is the name of this node. */
  troubles(member: string): readonly Trouble[] {
    const drops = this.#reported(this.#drops);
    const refusals = this.#reported(this.#refusals);
    const dropped = drops.map(([{ cause, remedy }, { series, since }]): Trouble => {
      const example = series === undefined ? '' : ` of checked series, such as ${series},`;
      const problem = `${member} drops readings${example} because ${cause}.`;
      const consequence = 'No check sees a dropped reading, so an alert may not fire.';
      return { kind: 'readings-dropped', since, problem, consequence, remedy };
    });
    const refused = refusals.map(([limit, loss]): Trouble => ({
      kind: 'input-refused',
      since: loss.since,
      problem: `${member} refuses ${limit.cause}.`,
      consequence: limit.consequence,
      remedy: limit.remedy,
      isCritical: isCritical(limit, loss),
    }));
    return [...asOne(dropped), ...asOne(refused)];
  }

  /** Returns whether to look at a dropped reading. A flood of bad lines must not slow down the good lines. */
  #takeLookup(words: Words): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - (this.#drops.get(words)?.lastMs ?? -Infinity) < SECOND_MS) return false;
    if (nowMs >= this.#lookups.untilMs) this.#lookups = { untilMs: nowMs + SECOND_MS, count: 0 };
    const count = ++this.#lookups.count;
    return count <= LOOKUPS_PER_SECOND || count % SAMPLE_EVERY === 0;
  }

  #note<Key extends Words>(
    losses: Map<Key, Loss>,
    key: Key,
    mustLast: boolean,
    series?: string,
  ): void {
    this.#forgetQuiet(losses);
    const lastMs = this.#clock.monotonicMs();
    // The first series stays the example, so that the text of the trouble does not keep changing.
    const first = losses.get(key) ?? {
      since: this.#clock.now(),
      firstMs: lastMs,
      series,
      mustLast,
    };
    losses.set(key, { ...first, lastMs, mustLast: first.mustLast && mustLast });
  }

  #reported<Key extends Words>(losses: Map<Key, Loss>): readonly (readonly [Key, Loss])[] {
    this.#forgetQuiet(losses);
    return [...losses].filter(([, loss]) => !loss.mustLast || isLasting(loss));
  }

  #forgetQuiet(losses: Map<Words | Limit, Loss>): void {
    for (const [key, loss] of losses) {
      const quietMs = isCritical(key, loss) ? CRITICAL_QUIET_MS : QUIET_MS;
      if (this.#clock.monotonicMs() - loss.lastMs >= quietMs) losses.delete(key);
    }
  }
}

function isLasting({ firstMs, lastMs }: Loss): boolean {
  return lastMs - firstMs >= LASTING_MS;
}

function isCritical(key: Words | Limit, loss: Loss): boolean {
  return 'isCritical' in key && key.isCritical && isLasting(loss);
}

/** Whether a check of this cluster matches a series. A shard leaves the series of other shards to them. */
function isChecked(state: State, series: string): boolean {
  if (!owns(shardOf(state), series)) return false;
  return (
    checksOfSeries(checksOf(state.config, state.facts), series).length > 0 ||
    expressionChecksOf(state).feedsOf(series).length > 0
  );
}

/** Joins the troubles of one kind. */
function asOne(troubles: readonly Trouble[]): readonly Trouble[] {
  const [first] = troubles;
  if (first === undefined) return [];
  const joined = (field: 'consequence' | 'problem' | 'remedy'): string =>
    [...new Set(troubles.map((trouble) => trouble[field]))].join(' ');
  return [
    {
      kind: first.kind,
      since: Math.min(...troubles.map(({ since }) => since)),
      problem: joined('problem'),
      consequence: joined('consequence'),
      remedy: joined('remedy'),
      isCritical: troubles.some((trouble) => trouble.isCritical === true),
    },
  ];
}
