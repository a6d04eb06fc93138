/** Arranges the results of a report as tables and sentences, the most important first. */

import { countedWithCommas, withCommas } from '#base/lib/text/counted.ts';
import { evaluationLines } from '#base/lib/text/evaluation-text.ts';
import { spanText, timeTextIn } from '#base/lib/time/time-text.ts';
import { causeFrom } from '#commands/notifications/causes.ts';
import { reasonWithoutRecovery } from '#service/queries/wording/endings.ts';
import { addToList } from '#state/store/collections.ts';
import { outageMs } from '../reader/outages.ts';
import { withOutageInWords } from '../story/outage-lines.ts';
import { needsCount } from '../story/story-text.ts';
import { detailText, whoText } from '../timeline/timeline-event.ts';
import { AlertNames } from './alert-names.ts';
import type { Block, Cell, Figure, Section, Sheet } from './blocks.ts';
import { clusterSection } from './cluster.ts';
import type { Deferral } from './deferred.ts';
import { lanesOf } from './lanes.ts';
import { latencySection, longestMs } from './latency.ts';
import { noiseSection } from './noise.ts';
import { attemptCount, type ReportedNotification } from './notifications.ts';
import { omissionsOf } from './omissions.ts';
import { onCallRowText } from './on-call.ts';
import type { Report } from './report.ts';
import type { SectionContext } from './section-context.ts';
import { nothingBlock, ROWS_MAX, table } from './tables.ts';
import { ReportTimes, ticksOf } from './times.ts';
import { unreachedRows } from './unreached.ts';

export function sheetOf(report: Report): Sheet {
  const { facts } = report;
  const times = new ReportTimes(facts.beganAt, facts.endedAt, report.zone);
  const names = new AlertNames([
    ...facts.alerts.endedBefore,
    ...facts.deferrals.all,
    ...facts.alerts.all,
  ]);
  const context = { report, times, names };
  const spanMs = facts.endedAt - facts.beganAt;
  const isEmpty = facts.firstIndex === 0;
  return {
    title: report.title,
    subtitle: isEmpty
      ? 'The range holds no entry of the log.'
      : `${times.full(facts.beganAt)} to ${times.full(facts.endedAt)}, ${spanText(spanMs)}`,
    // Zeros would claim that no alert was firing.
    figures: isEmpty ? [] : figuresOf(context),
    ticks: ticksOf(facts.beganAt, facts.endedAt, times),
    lanes: lanesOf(facts, { times, localTimeIn: report.localTimeIn }),
    sections: [
      ...problemSection(context),
      ...notesSection(report),
      notifiedSection(context),
      notNotifiedSection(context),
      clusterSection(context),
      ...onCallSection(context),
      ...latencySection(context),
      ...noiseSection(context),
      ...storySection(context),
      ...changeSection(context),
      ...withoutSection(context),
      ...omissionSection(report),
      ...(isEmpty ? [] : [proofSection(context)]),
    ],
    footer: `Written by tocsin ${report.build} from the recorded log. Times are ${report.zone ?? 'UTC'}.`,
  };
}

function notesSection({ notes }: Report): readonly Section[] {
  return notes === null
    ? []
    : [{ id: 'notes', title: 'Notes', blocks: [{ kind: 'notes', text: notes }] }];
}

function figuresOf({ report }: SectionContext): readonly Figure[] {
  const { alerts, deferrals, notifications, withheld } = report.facts;
  // The election that ends the last outage may lie after the range. The sum counts each outage whole, also the part
  // outside the range.
  const unended = report.outages.filter(({ to }) => Date.parse(to) > report.facts.endedAt);
  const withoutLeaderMs = unended.reduce(
    (sum, each) => sum + outageMs(each),
    report.facts.withoutLeaderMs,
  );
  const fired = alerts.all.filter(({ firing }) => firing.length > 0);
  const carried = fired.filter(({ isCarried }) => isCarried).length;
  const firings = report.noise.reduce((sum, row) => sum + row.firings, carried);
  const { delivered, undelivered } = notifications.totals;
  const attempts = [...notifications.byReceiver.values()];
  const failed = attempts.reduce((sum, { failures }) => sum + failures, 0);
  const receivers = attempts.filter((each) => each.delivered.count > 0).length;
  const slowest = longestMs(report);
  const atLeast = (more: number): string => (more > 0 ? 'at least ' : '');
  const deferred = deferrals.all.map(({ fingerprint }) => fingerprint);
  const muted = withheld.all.filter(({ cause }) => causeFrom(cause) !== null);
  const held = new Set([...muted.flatMap((row) => row.alerts), ...deferred]).size;
  return [
    {
      name: 'alerts fired',
      value: atLeast(alerts.more) + withCommas(fired.length),
      note: atLeast(alerts.more) + countedWithCommas(firings, 'time'),
      tone: 'soft',
    },
    {
      name: 'notifications delivered',
      value: withCommas(delivered),
      note: `to ${countedWithCommas(receivers, 'receiver')}`,
      tone: 'good',
    },
    {
      name: 'not delivered',
      value: withCommas(undelivered),
      note: `${countedWithCommas(failed, 'attempt')} failed`,
      tone: undelivered > 0 ? 'bad' : 'soft',
    },
    {
      name: 'alerts held back',
      value: atLeast(deferrals.more + withheld.more) + withCommas(held),
      note:
        deferred.length > 0
          ? 'silenced, inhibited, muted or deferred'
          : 'silenced, inhibited or muted',
      tone: 'soft',
    },
    {
      name: 'slowest first notification',
      value: slowest === 0 ? '-' : spanText(slowest),
      note: `measured from the breach${report.moreStories > 0 ? `, of the first ${report.stories.length} alerts` : ''}`,
      tone: 'soft',
    },
    {
      name: 'time without a leader',
      value: withoutLeaderMs === 0 ? '-' : spanText(withoutLeaderMs),
      note: countedWithCommas(report.facts.leaderChanges, 'leader change'),
      tone: withoutLeaderMs > LEADERLESS_BAD_MS ? 'warn' : 'soft',
    },
  ];
}

const LEADERLESS_BAD_MS = 5_000;

function problemSection({ report }: SectionContext): readonly Section[] {
  const { problems } = report.facts;
  if (problems.length === 0) return [];
  const blocks = problems.slice(0, ROWS_MAX).map((event): Block => {
    return { kind: 'text', text: detailText(event), tone: 'warn' };
  });
  const more = problems.length - blocks.length;
  if (more > 0)
    blocks.push({ kind: 'text', text: `${countedWithCommas(more, 'more part')}.`, tone: 'warn' });
  const text = 'Another member may have the missing entries. Ask that member for this report.';
  if (problems.some((event) => event.what === 'gap' && event.missingFrom > 0))
    blocks.push({ kind: 'text', text });
  return [{ id: 'unknown', title: 'What is not known', blocks }];
}

function omissionSection(report: Report): readonly Section[] {
  const blocks = omissionsOf(report).map((text): Block => ({ kind: 'text', text, tone: 'warn' }));
  return blocks.length === 0 ? [] : [{ id: 'omissions', title: 'What is left out', blocks }];
}

function notifiedSection({ names, report, times }: SectionContext): Section {
  const delivered = report.facts.notifications.all
    .filter(({ result }) => result === 'delivered')
    .sort((a, b) => a.endedAt - b.endedAt || a.index - b.index);
  const rows = delivered
    .slice(0, ROWS_MAX)
    .map((each): readonly Cell[] => [
      times.time(each.endedAt),
      each.receiver,
      aboutText(each, names),
      each.unrecovered === undefined ? each.reason : reasonWithoutRecovery(each.reason),
      attemptsCell(each),
    ]);
  const more = delivered.length - rows.length;
  const unlisted = report.facts.notifications.totals.delivered - delivered.length;
  return {
    id: 'notified',
    title: 'Who was notified, and when',
    blocks: [
      rows.length + unlisted === 0
        ? nothingBlock(report, 'Nobody was notified.')
        : table(['Time', 'Receiver', 'Alerts', 'Because', 'Attempts'], rows, more, unlisted),
    ],
  };
}

function aboutText(notification: ReportedNotification, names: AlertNames): string {
  const { firing, moreAlerts = 0, resolved, unrecovered } = notification;
  const fires = firing.length === 0 ? [] : [names.all(firing)];
  const ended = ['resolved', 'closed', 'expired', 'ended'].flatMap((ending) => {
    const alerts = resolved.filter((each) => (unrecovered?.[each] ?? 'resolved') === ending);
    return alerts.length === 0 ? [] : [`${ending}: ${names.all(alerts)}`];
  });
  const more = moreAlerts === 0 ? [] : [countedWithCommas(moreAlerts, 'more alert')];
  return [...fires, ...ended, ...more].join('; ');
}

function attemptsCell(notification: ReportedNotification): Cell {
  const attempts = attemptCount(notification);
  const count = withCommas(Math.max(1, attempts));
  if (notification.isUncertain) return { text: `${count}, perhaps received twice`, tone: 'warn' };
  return attempts > 1 ? { text: count, tone: 'warn' } : count;
}

const RESULTS: Readonly<Record<ReportedNotification['result'], string>> = {
  delivered: '',
  waiting: 'not delivered by the end of the range',
  refused: 'refused, or reached nobody',
  'given up': 'given up',
  unconfirmed: 'tried, and unconfirmed',
};

const ENDINGS: Readonly<Record<Deferral['ending'], string>> = {
  waiting: 'not fired by the end of the range',
  fired: 'fired when capacity was free',
  recovered: 'the breach ended, and nobody was notified',
  'check changed': 'a reload changed or removed its check before it fired',
  'not known': 'what became of it is not known',
};

/** Returns one row for all deferrals with the same limit and ending, because a storm defers thousands of alerts. */
function deferredRows(deferrals: readonly Deferral[], names: AlertNames) {
  const byReason = new Map<string, Deferral[]>();
  for (const row of deferrals) {
    const { ending, isCarried, limit } = row;
    const why = `deferred${isCarried ? ' earlier' : ''}: the ${limit} limit was reached; ${ENDINGS[ending]}`;
    addToList(byReason, why, row);
  }
  return Array.from(byReason, ([why, same]) => ({
    from: same.reduce((first, { from }) => Math.min(first, from), Infinity),
    until: same.reduce((last, { to }) => Math.max(last, to), 0),
    receiver: 'all',
    about: names.all([...new Set(same.map(({ fingerprint }) => fingerprint))]),
    why,
    times: same.length === 1 ? '1 breach' : `${withCommas(same.length)} breaches`,
    tone: same[0]?.ending === 'fired' ? ('warn' as const) : ('bad' as const),
  }));
}

function notNotifiedSection({ names, report, times }: SectionContext): Section {
  const { deferrals, notifications, withheld } = report.facts;
  const lost = notifications.all
    .filter(({ result }) => result !== 'delivered')
    .map((each) => ({
      from: each.decidedAt,
      until: each.endedAt === 0 ? report.facts.endedAt : each.endedAt,
      receiver: each.receiver,
      about: aboutText(each, names),
      why: `${RESULTS[each.result]}${each.detail === '' ? '' : `: ${each.detail}`}`,
      times: countedWithCommas(attemptCount(each), 'attempt'),
      tone: 'bad' as const,
    }));
  const held = withheld.all.map((each) => ({
    from: each.from,
    until: each.until,
    receiver: each.receiver,
    about: names.all(each.alerts),
    why: each.why,
    times: countedWithCommas(each.notifications, 'notification'),
    tone: 'soft' as const,
  }));
  const deferred = deferredRows(deferrals.all, names);
  const more = `${countedWithCommas(deferrals.more, 'more alert')} of checks had to wait for capacity.`;
  const unreached = unreachedRows(report.facts.unreached.all, names);
  const untold = report.facts.untold.rows(names);
  const all = [lost, unreached, held, deferred, untold].flat().sort((a, b) => a.from - b.from);
  const unlisted = notifications.totals.undelivered - lost.length;
  const rows = all
    .slice(0, ROWS_MAX)
    .map((each): readonly Cell[] => [
      times.span(each.from, each.until),
      each.receiver,
      each.about,
      { text: each.why, tone: each.tone },
      each.times,
    ]);
  return {
    id: 'not-notified',
    title: 'Who was not notified, and why',
    blocks: [
      rows.length + unlisted === 0
        ? nothingBlock(report, 'Nothing was held back, and nothing was lost.')
        : table(
            ['When', 'Receiver', 'Alerts', 'Why', 'Times'],
            rows,
            all.length - rows.length,
            unlisted,
          ),
      ...(deferrals.more === 0 ? [] : [{ kind: 'text', text: more, tone: 'warn' } as const]),
    ],
  };
}

function onCallSection({ names, report, times }: SectionContext): readonly Section[] {
  const { all, more } = report.facts.onCall;
  if (all.length === 0) return [];
  const rows = all
    .slice(0, ROWS_MAX)
    .map((row) => [times.time(row.at), names.all(row.alerts, row.moreAlerts), onCallRowText(row)]);
  const blocks = [table(['Time', 'Alerts', 'What'], rows, all.length - rows.length, more)];
  return [{ id: 'on-call', title: 'Who was tried, and who acknowledged', blocks }];
}

const STORIES_SHOWN = 30;
const STORY_LINES_SHOWN = 40;

function notifiedCount({ lines }: Report['stories'][number]): number {
  return lines.filter(({ what }) => what === 'notified').length;
}

/** Returns the section with the history of each alert. The alerts with the most notifications come first. */
function storySection({ names, report, times }: SectionContext): readonly Section[] {
  const fired = report.stories.filter(({ firings, lines }) => firings > 0 && lines.length > 0);
  const stories = fired
    .toSorted((a, b) => notifiedCount(b) - notifiedCount(a) || b.lines.length - a.lines.length)
    .slice(0, STORIES_SHOWN);
  if (stories.length === 0) return [];
  const blocks = stories.map((story): Block => {
    const { fingerprint, lines, replacedBy, resolvedAt, unrecovered, whenFired } = story;
    const worded = lines.flatMap((line) => withOutageInWords(line, report.zone));
    const rows = worded
      .slice(0, STORY_LINES_SHOWN)
      .map((line): readonly Cell[] => [
        times.span(Date.parse(line.at), Date.parse(line.until)),
        needsCount(line) ? `${line.text} (×${line.times})` : line.text,
      ]);
    const ending =
      replacedBy === undefined
        ? (unrecovered ?? 'resolved')
        : `replaced by ${names.all(replacedBy) || 'a new query'} at`;
    const state =
      resolvedAt === null
        ? 'still firing at the end'
        : `${ending} ${times.time(Date.parse(resolvedAt))}`;
    const title = `${names.one(fingerprint)}, ${state}`;
    const values: readonly Block[] =
      whenFired === undefined
        ? []
        : [{ kind: 'text', text: `When it last fired: ${evaluationLines(whenFired).join('; ')}.` }];
    return {
      kind: 'details',
      title,
      blocks: [table(['When', 'What'], rows, worded.length - rows.length), ...values],
    };
  });
  const more = fired.length - stories.length + report.moreStories;
  if (more > 0) {
    const text = `${countedWithCommas(more, 'more alert')}: tocsin explain has the history of each.`;
    blocks.push({ kind: 'text', text });
  }
  return [{ id: 'alerts', title: 'Alert by alert', blocks }];
}

function changeSection({ report, times }: SectionContext): readonly Section[] {
  const { configurations, facts } = report;
  const inRange = [...facts.silences.values()].filter(
    ({ from, to }) => to > facts.beganAt && from <= facts.endedAt,
  );
  const silences = inRange.slice(0, ROWS_MAX);
  const blocks = [
    ...(silences.length === 0
      ? []
      : [
          table(
            ['Silence', 'By', 'Comment', 'When', 'Ended'],
            silences.map(({ comment, createdBy, ending, from, matchers, to }) => [
              matchers.join(', '),
              createdBy,
              comment || '-',
              times.span(from, to),
              ending || '-',
            ]),
            inRange.length - silences.length,
          ),
        ]),
    ...inForceBlocks(report),
    ...configurations.flatMap(({ at, by, changes, diff, index, origin }): readonly Block[] => {
      const head = `Configuration ${origin}, applied at ${times.time(at)} (entry ${index}), by ${by}`;
      const what = changes.length === 0 ? 'nothing that matters changed' : changes.join('; ');
      const detail: readonly Block[] =
        diff.length === 0
          ? []
          : [
              {
                kind: 'details',
                title: 'The lines that changed',
                blocks: [{ kind: 'diff', lines: diff }],
              },
            ];
      return [
        {
          kind: 'text',
          text: changes.length + diff.length === 0 ? `${head}.` : `${head}: ${what}.`,
        },
        ...detail,
      ];
    }),
    ...(facts.moreConfigurations === 0
      ? []
      : [
          {
            kind: 'text',
            text: `${countedWithCommas(facts.moreConfigurations, 'more configuration')}.`,
          } as const,
        ]),
    ...definitionBlocks(report, times),
  ];
  return blocks.length === 0 ? [] : [{ id: 'changes', title: 'What people changed', blocks }];
}

function definitionBlocks({ facts }: Report, times: ReportTimes): readonly Block[] {
  if (facts.definitions.length === 0) return [];
  const rows = facts.definitions
    .slice(0, ROWS_MAX)
    .map((event) => [whoText(event), times.time(event.at), String(event.index), detailText(event)]);
  const more = facts.definitions.length - rows.length;
  return [table(['Definition', 'When', 'Entry', 'What'], rows, more, facts.moreDefinitions)];
}

function inForceBlocks({ facts: { inForce }, zone }: Report): readonly Block[] {
  if (inForce === null) return [];
  const { at, command, index } = inForce;
  const applied = `applied at ${timeTextIn(at, zone)} (entry ${index})`;
  return [
    { kind: 'text', text: `In force at the start: configuration ${command.origin}, ${applied}.` },
  ];
}

/**
 * Returns the section that shows the effect of each silence and reload, by comparing with a replay that leaves it out.
 */
function withoutSection({ report, times }: SectionContext): readonly Section[] {
  const { without } = report;
  if (without === null || without.length === 0) return [];
  const rows = without.map((each): readonly Cell[] => {
    const comment = report.facts.silences.get(each.target)?.comment ?? '';
    const name =
      each.kind === 'config'
        ? `the configuration of entry ${each.target}`
        : `silence ${comment || each.target}`;
    if (each.problem !== null)
      return [name, times.time(each.at), { text: each.problem, tone: 'warn' }];
    return [
      name,
      times.time(each.at),
      each.would === each.was
        ? `${withCommas(each.would)}, unchanged`
        : `${withCommas(each.would)} instead of ${withCommas(each.was)}`,
      withCommas(each.onlyWould),
      withCommas(each.onlyWas),
      withCommas(each.moved),
    ];
  });
  const columns = ['Without', 'Time', 'Delivered', 'More', 'Fewer', 'At another time'];
  return [
    {
      id: 'without',
      title: 'What would have happened without each change',
      blocks: [{ kind: 'table', columns, rows, more: '' }],
    },
  ];
}

function proofSection({ report }: SectionContext): Section {
  const { build, chain, clusterId, facts, readings, root, title, zone } = report;
  const tz = zone === null ? '' : ` --tz ${zone}`;
  const whatIf = report.without === null ? '' : ' --what-if';
  const notes = report.notes === null ? '' : ' --notes NOTES';
  const range = `--from ${facts.firstIndex} --to ${facts.lastIndex}`;
  const rows: readonly (readonly [string, string])[] = [
    ['Cluster', clusterId],
    [
      'Log',
      `entries ${facts.firstIndex} to ${facts.lastIndex}, with ${countedWithCommas(readings, 'reading')}`,
    ],
    ['Chain hash of the log', chain],
    ['Root hash of the state', root],
    ['Build', build],
  ];
  return {
    id: 'proof',
    title: 'Proof, and how to reproduce it',
    blocks: [
      { kind: 'text', text: PROOF },
      { kind: 'table', columns: ['', ''], rows, more: '' },
      {
        kind: 'code',
        text: `tocsin report DATA-DIR ${range}${tz}${whatIf}${notes} --title ${shellQuote(title)}\ntocsin verify DATA-DIR-1 DATA-DIR-2`,
      },
    ],
  };
}

const PROOF =
  'The state follows from the log alone. Every member that has the history of the whole range gives the same ' +
  'report, and has these hashes after the last entry.';

function shellQuote(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
