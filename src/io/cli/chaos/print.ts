/** Formats the report of `tocsin chaos` as a table or as JSON. */

import { tableLines, type Column } from '../shared/render-table.ts';
import type { Percentiles, ChaosReport } from './report.ts';
import { counted, withCommas } from '../../lib/text/counted.ts';

export interface Run {
  readonly nodes: number;
  readonly seed: number;
  readonly tookMs: number;
  /** The directory with the data of the members. Null if it was removed. */
  readonly directory: string | null;
  /** The index up to which the logs were replayed. */
  readonly index: number;
}

export function verdictLines(
  verdict: ChaosReport,
  run: Run,
  format: 'table' | 'json',
): readonly string[] {
  if (format === 'json') return [JSON.stringify({ ...run, ...verdict }, null, 2)];
  return [
    ...tableLines(COLUMNS, rowsOf(verdict, run)),
    '',
    verdict.isClean
      ? 'verdict: clean'
      : `verdict: not clean\n${verdict.problems.map((each) => `  ${each}`).join('\n')}`,
  ];
}

/** Formats a duration as `m:ss`, for the start of a progress line. */
export function clockText(ms: number): string {
  const seconds = Math.floor(ms / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

interface Row {
  readonly what: string;
  /** Whether the guarantee of this row held. Null for a row that only reports figures. */
  readonly isGood: boolean | null;
  readonly figures: string;
}

const COLUMNS: readonly Column<Row>[] = [
  { title: 'WHAT', text: ({ what }) => what },
  { title: 'RESULT', text: ({ isGood }) => (isGood === null ? '' : isGood ? 'good' : 'BROKEN') },
  { title: 'FIGURES', text: ({ figures }) => figures },
];

function rowsOf(verdict: ChaosReport, run: Run): readonly Row[] {
  const { alerts, pages, twice, elections, faults, replays, ownEnds } = verdict;
  const roots = new Set(replays.map(({ root, chain }) => `${root} ${chain}`));
  const areEqual = roots.size === 1 && replays.every(({ problems }) => problems.length === 0);
  return [
    guaranteeRow('alerts', alerts.lost.length === 0, [
      `${withCommas(alerts.acknowledged)} acknowledged`,
      `${withCommas(alerts.lost.length)} lost`,
      `${withCommas(alerts.pushed - alerts.acknowledged)} never answered 200`,
      ...(alerts.leftOut === 0 ? [] : [`${withCommas(alerts.leftOut)} left out`]),
    ]),
    guaranteeRow('notifications', pages.lost.length === 0, [
      `${withCommas(pages.expected)} expected`,
      `${withCommas(pages.received)} received`,
      `${withCommas(pages.lost.length)} lost`,
    ]),
    guaranteeRow('notified twice', twice.unmarked.length === 0, [
      `${withCommas(twice.alerts)} alerts`,
      `${withCommas(twice.marked)} of ${withCommas(twice.messages)} messages marked`,
      `${withCommas(twice.underNewKey)} under another key`,
    ]),
    guaranteeRow('replay', areEqual, [
      `${replays.length} logs ${areEqual ? 'equal' : 'not equal'} at index ${withCommas(run.index)}`,
      `root ${replays[0]?.root?.slice(0, 12) ?? 'unknown'}`,
      `${sum(replays.map(({ matched }) => matched))} of ${sum(replays.map(({ compared }) => compared))} snapshots match`,
    ]),
    guaranteeRow('processes', ownEnds.length === 0, [
      ownEnds.length === 0 ? 'no unexpected exit' : ownEnds.join(', '),
    ]),
    figureRow('faults', [
      ...Object.entries(faults).map(([kind, count]) => `${count} ${kind}`),
      ...(Object.keys(faults).length === 0 ? ['none'] : []),
    ]),
    figureRow('elections', [
      withCommas(elections.seen),
      `terms ${elections.firstTerm} to ${elections.lastTerm}`,
    ]),
    figureRow('notification after its 200', percentileTexts(verdict.delayMs)),
    figureRow('notification after its push', percentileTexts(verdict.delayFromPushMs)),
    figureRow('no push acknowledged', [`for ${secondsText(verdict.silenceMsMax)} at most`]),
    figureRow('readings sent', [withCommas(verdict.readingsSent)]),
    figureRow('run', [
      counted(run.nodes, 'node'),
      `seed ${run.seed}`,
      `took ${clockText(run.tookMs)}`,
    ]),
  ];
}

function guaranteeRow(what: string, isGood: boolean, figures: readonly string[]): Row {
  return { what, isGood, figures: figures.join(', ') };
}

function figureRow(what: string, figures: readonly string[]): Row {
  return { what, isGood: null, figures: figures.join(', ') };
}

function percentileTexts({ p50, p99, max }: Percentiles): readonly string[] {
  return [`p50 ${secondsText(p50)}`, `p99 ${secondsText(p99)}`, `max ${secondsText(max)}`];
}

function secondsText(ms: number): string {
  return ms < 1_000 ? `${ms} ms` : `${(ms / 1_000).toFixed(2)} s`;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
