/**
 * Lays out the timeline of a report as lanes of bars and marks. Positions are fractions of the range, so any format can
 * draw them.
 *
 * A lane has at most {@link POSITIONS} marks or bars of each kind, however much happened. Items that would overlap are
 * merged and counted.
 */

import { countedWithCommas } from '#base/lib/text/counted.ts';
import { labelValue } from '#commands/labels.ts';
import type { LocalTimeIn } from '#fold/alerting/muting/muting.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { ReportedAlert, Span } from './alerts.ts';
import { ReceiverAttempts, type Burst } from './attempts.ts';
import type { ReportData } from './report-data.ts';
import type { ReportTimes } from './times.ts';

export type BarTone =
  | 'even'
  | 'odd'
  | 'none'
  | 'silence'
  | 'interval'
  | 'pending'
  | 'firing'
  | 'down'
  | 'held';
export type MarkTone = 'delivered' | 'failed' | 'uncertain' | 'config';

export interface Bar {
  /** The start and the end of the bar, as fractions of the range from 0 to 1. */
  readonly from: number;
  readonly to: number;
  readonly tone: BarTone;
  /** The bar's height, as a fraction of the lane's height. */
  readonly height: number;
  readonly title: string;
  /** The text inside the bar; empty if there is none, or if the bar is too short for it. */
  readonly label: string;
}

export interface Mark {
  readonly at: number;
  readonly tone: MarkTone;
  readonly title: string;
}

export interface Lane {
  readonly name: string;
  /** Details for the tooltip. */
  readonly note: string;
  readonly bars: readonly Bar[];
  readonly marks: readonly Mark[];
}

export interface LaneGroup {
  readonly title: string;
  readonly lanes: readonly Lane[];
  /** The number of lanes that are left out. */
  readonly more: number;
}

/** The number of distinct positions in a lane. At a width of 1,000 pixels, marks at neighbouring positions touch. */
const POSITIONS = 110;
const LANES_MAX = { silences: 8, intervals: 6, receivers: 16, alerts: 14 } as const;
/** The relative height of the bar for withheld notifications, a thin line below the marks of sent notifications. */
const HELD_HEIGHT = 0.2;
/** The shortest bar that gets a label, as a fraction of the range. */
const LABEL_MIN = 0.09;

export interface LaneOptions {
  readonly times: ReportTimes;
  readonly localTimeIn: LocalTimeIn;
}

export function lanesOf(
  facts: ReportData,
  { localTimeIn, times }: LaneOptions,
): readonly LaneGroup[] {
  const scale = new Scale(facts.beganAt, facts.endedAt, times);
  const silences = [...facts.silences.values()].filter((each) => scale.touches(each));
  const intervals = [...facts.intervals(localTimeIn)];
  const receivers = receiverLanes(facts, scale);
  const alerts = alertLanes(facts.alerts.all, scale);
  const groups = [
    { title: 'Cluster', lanes: clusterLanes(facts, scale), max: 3 },
    {
      title: 'Silences',
      lanes: silences.map(({ comment, createdBy, matchers, ...span }) => ({
        name: comment === '' ? matchers.join(', ') : comment,
        note: `${matchers.join(', ')}, by ${createdBy}`,
        bars: [scale.bar(span, 'silence', matchers.join(', '), '')],
        marks: [],
      })),
      max: LANES_MAX.silences,
    },
    {
      title: 'Time intervals',
      lanes: intervals.map(([name, spans]) => ({
        name,
        note: 'time interval of the configuration',
        bars: scale.bars(spans, (span) => scale.bar(span, 'interval', name, '')),
        marks: [],
      })),
      max: LANES_MAX.intervals,
    },
    { title: 'Notifications', lanes: receivers, max: LANES_MAX.receivers },
    { title: 'Alerts', lanes: alerts, max: LANES_MAX.alerts },
  ];
  return groups.flatMap(({ lanes, max, title }) =>
    lanes.length === 0
      ? []
      : [{ title, lanes: lanes.slice(0, max), more: Math.max(0, lanes.length - max) }],
  );
}

/** Converts times to fractions of the range. */
class Scale {
  readonly #from: number;
  readonly #ms: number;
  readonly #times: ReportTimes;

  constructor(from: number, to: number, times: ReportTimes) {
    this.#from = from;
    this.#ms = Math.max(1, to - from);
    this.#times = times;
  }

  at(time: number): number {
    return Math.min(1, Math.max(0, (time - this.#from) / this.#ms));
  }

  touches({ from, to }: Span): boolean {
    return to > this.#from && from < this.#from + this.#ms;
  }

  /** Returns the bar for a span. Its tooltip is `what`, followed by the times. */
  bar(span: Span, tone: BarTone, what: string, label: string, height = 1): Bar {
    const from = this.at(span.from);
    const to = this.at(span.to);
    const title = `${what}: ${this.#times.span(span.from, span.to)}`;
    return { from, to, tone, height, title, label: to - from < LABEL_MIN ? '' : label };
  }

  /** Returns a bar for each span. If there are too many spans, spans that begin at the same position share a bar. */
  bars<Item extends Span>(spans: readonly Item[], barOf: (span: Item) => Bar): readonly Bar[] {
    if (spans.length <= POSITIONS) return spans.map((span) => barOf(span));
    const positions = new Map<number, { readonly first: Item; to: number; more: number }>();
    for (const span of spans) {
      const position = Math.floor(this.at(span.from) * POSITIONS);
      const known = positions.get(position);
      if (known === undefined) positions.set(position, { first: span, to: span.to, more: 0 });
      else Object.assign(known, { to: Math.max(known.to, span.to), more: known.more + 1 });
    }
    return Array.from(positions.values(), ({ first, more, to }) => {
      const bar = barOf(first);
      if (more === 0) return bar;
      const title = `${bar.title}, and ${more} more until ${this.#times.time(Math.min(to, this.#from + this.#ms))}`;
      return { ...bar, to: this.at(to), title, label: '' };
    });
  }

  /** Returns marks of one tone. Bursts at the same position share a mark. */
  marks(bursts: readonly Burst[], tone: MarkTone, what: string): readonly Mark[] {
    const positions = new Map<number, { from: number; to: number; count: number }>();
    for (const { count, from, to } of bursts) {
      const position = Math.floor(this.at(from) * POSITIONS);
      const known = positions.get(position);
      if (known === undefined) positions.set(position, { from, to, count });
      else {
        known.from = Math.min(known.from, from);
        known.to = Math.max(known.to, to);
        known.count += count;
      }
    }
    return Array.from(positions.values(), ({ count, from, to }) => ({
      at: this.at((from + to) / 2),
      tone,
      title: `${count === 1 ? '' : `${count} `}${what}, ${count === 1 ? this.#times.time(from) : this.#times.span(from, to)}`,
    }));
  }
}

function clusterLanes(
  { configurations, definitions, gaps, leaderless, leaders, lost, moreLost }: ReportData,
  scale: Scale,
): Lane[] {
  const nodes = [...new Set(leaders.map(({ node }) => node))];
  const leads = scale.bars(leaders, (lead) => {
    const tone = nodes.indexOf(lead.node) % 2 === 0 ? 'even' : 'odd';
    return scale.bar(lead, tone, `${lead.node} led`, lead.node);
  });
  const without = [
    ...scale.bars(leaderless, (span) => scale.bar(span, 'none', 'nobody led', '')),
    ...scale.bars(gaps, (span) => scale.bar(span, 'none', 'nobody listened', '')),
  ];
  const applied = [...configurations, ...definitions].map(({ at }) => at).sort((a, b) => a - b);
  const lanes: Lane[] = [];
  if (leads.length > 0 || without.length > 0) {
    lanes.push({
      name: 'leader',
      note: 'red: nobody led',
      bars: [...leads, ...without],
      marks: [],
    });
  }
  if (applied.length > 0) {
    const marks = scale.marks(
      applied.map((at) => ({ from: at, to: at, count: 1 })),
      'config',
      'configuration applied',
    );
    lanes.push({ name: 'configuration', note: '', bars: [], marks });
  }
  if (lost.length > 0) {
    const bars = scale.bars(lost, ({ count, node, ...span }) => {
      return scale.bar(span, 'none', `${countedWithCommas(count, 'reading')} of ${node} lost`, '');
    });
    const total = lost.reduce((sum, { count }) => sum + count, moreLost);
    const note = `${countedWithCommas(total, 'reading')} did not get into the log`;
    lanes.push({ name: 'readings lost', note, bars, marks: [] });
  }
  return lanes;
}

/** Returns one lane for each integration that was notified, or for which a notification was attempted or withheld. */
function receiverLanes({ notifications, withheld }: ReportData, scale: Scale): Lane[] {
  const held = Map.groupBy(withheld.all, ({ receiver }) => receiver);
  const names = new Set([
    ...notifications.all.map(({ receiver }) => receiver),
    ...notifications.byReceiver.keys(),
    ...held.keys(),
  ]);
  return [...names]
    .map((name) => {
      const attempts = notifications.byReceiver.get(name) ?? new ReceiverAttempts();
      const { delivered, failed, failures, outages, unanswered } = attempts;
      const heldSpans = (held.get(name) ?? []).map(({ from, until, why }) => ({
        from,
        to: until,
        why,
      }));
      return {
        name,
        note: `${delivered.count} delivered, ${failures} failed attempts`,
        bars: [
          ...scale.bars(outages, (span) => scale.bar(span, 'down', 'not reached', '')),
          ...scale.bars(heldSpans, (span) =>
            scale.bar(span, 'held', `held back, ${span.why}`, '', HELD_HEIGHT),
          ),
        ],
        marks: [
          ...scale.marks(failed.all, 'failed', 'failed'),
          ...scale.marks(unanswered.all, 'uncertain', 'without an answer'),
          ...scale.marks(delivered.all, 'delivered', 'delivered'),
        ],
      };
    })
    .sort((a, b) => compareStrings(a.name, b.name));
}

/**
 * Returns one lane for each alert name, with the most firings first. The height of a bar shows how many alerts fire.
 */
function alertLanes(alerts: readonly ReportedAlert[], scale: Scale): Lane[] {
  const names = Map.groupBy(alerts, ({ labels }) => labelValue(labels, 'alertname'));
  const firingsOf = (all: readonly ReportedAlert[]): number =>
    all.reduce((sum, { firing }) => sum + firing.length, 0);
  return [...names]
    .map(([name, all]) => ({ name, all, firings: firingsOf(all) }))
    .sort(
      (a, b) =>
        b.firings - a.firings || b.all.length - a.all.length || compareStrings(a.name, b.name),
    )
    .map(({ all, firings, name }) => ({
      name: name === '' ? 'without a name' : name,
      note: `${countedWithCommas(all.length, 'alert')}, fired ${countedWithCommas(firings, 'time')}`,
      bars: [
        ...heightBars(
          all.flatMap(({ pending }) => pending),
          scale,
          { tone: 'pending', what: 'pending' },
        ),
        ...heightBars(
          all.flatMap(({ firing }) => firing),
          scale,
          { tone: 'firing', what: 'firing' },
        ),
      ],
      marks: [],
    }));
}

/** Returns bars whose height shows how many of the spans are active at each position of the range. */
function heightBars(
  spans: readonly Span[],
  scale: Scale,
  { tone, what }: { readonly tone: BarTone; readonly what: string },
): readonly Bar[] {
  if (spans.length === 0) return [];
  if (spans.length <= 3 && !hasOverlap(spans))
    return spans.map((span) => scale.bar(span, tone, what, ''));
  const changes = Array.from({ length: HEIGHT_POSITIONS + 2 }, () => 0);
  for (const { from, to } of spans) {
    const [first, last] = [scale.at(from), scale.at(to)].map((at) =>
      Math.floor(at * HEIGHT_POSITIONS),
    );
    changes[first ?? 0] = (changes[first ?? 0] ?? 0) + 1;
    changes[(last ?? 0) + 1] = (changes[(last ?? 0) + 1] ?? 0) - 1;
  }
  const counts: number[] = [];
  for (const change of changes) counts.push((counts.at(-1) ?? 0) + change);
  const most = counts.reduce((max, count) => Math.max(max, count), 1);
  const bars: Bar[] = [];
  for (let from = 0; from < HEIGHT_POSITIONS;) {
    const count = counts[from] ?? 0;
    let to = from + 1;
    while (to < HEIGHT_POSITIONS && counts[to] === count) to++;
    if (count > 0) {
      const position = { from: from / HEIGHT_POSITIONS, to: to / HEIGHT_POSITIONS };
      // Start at a quarter of the height, so that a single alert stays visible beside hundreds.
      const height = 0.25 + 0.75 * (count / most);
      bars.push({ ...position, tone, height, title: `${count} ${what}`, label: '' });
    }
    from = to;
  }
  return bars;
}

/**
 * The number of positions for the bars of alerts. It is higher than for marks, because the edge of a bar shows when
 * something began.
 */
const HEIGHT_POSITIONS = 240;

function hasOverlap(spans: readonly Span[]): boolean {
  const sorted = spans.toSorted((a, b) => a.from - b.from);
  return sorted.some(({ from }, i) => i > 0 && from < (sorted[i - 1]?.to ?? 0));
}
