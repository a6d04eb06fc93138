/**
 * `tocsin tune DATA-DIR --check NAME --for 5s,10s,30s`: what a check, or the waits of groups, would have done with
 * other values: one what-if for each.
 */

import { Command, Option } from 'commander';
import type { Condition, Config } from '../../../commands/config.ts';
import { definitionKey } from '../../../commands/definitions.ts';
import { STALE_AFTER_MS } from '../../../commands/expression-checks.ts';
import type { State } from '../../../projections/state.ts';
import { get } from '../../../projections/store/table.ts';
import type { ListRow } from '../shared/documents.ts';
import { durationText } from '../../lib/time/durations.ts';
import { EXIT, type ExitCode } from '../../daemon/process/exit.ts';
import { missingMsOf } from '../../replay/checks/breach-words.ts';
import {
  allChecks,
  isPlain,
  levelsOf,
  type AnyCheck,
} from '../../../projections/conditions/check-of-alert.ts';
import type { Recording } from '../../replay/recording/recording.ts';
import { ChangeRefused, type Wanted } from '../../replay/what-if/changes.ts';
import { CheckCounts } from '../../replay/what-if/results/check-counts.ts';
import { deferredSentence } from '../../replay/what-if/results/deferrals.ts';
import { TooManyMessages, type WhatIfMessage } from '../../replay/what-if/results/messages.ts';
import type { WrittenRange } from '../../replay/recording/written-range.ts';
import { counted } from '../../lib/text/counted.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import {
  POINT_HELP,
  rangeOf,
  rangeOptions,
  sentenceOf,
  type RangeFlags,
} from '../history/range-options.ts';
import { inRecording } from '../history/recorded-range.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';
import { Progress } from '../history/replay-progress.ts';
import { rulesNamed } from './rule-edits.ts';
import { settingsOf } from './what-if-edits.ts';
import {
  knowledgeOf,
  NOT_WHOLE,
  spanOf,
  STILL_WAITS,
  whatIfOver,
  type Span,
} from './what-if-run.ts';

/** What can be tuned: the flag, the path in the file, and the value that is in force. */
interface Knob {
  readonly flag: string;
  readonly isOfCheck: boolean;
  readonly pathOf: (check: string) => string;
  readonly valueOf: (config: Config, check: string, level?: string) => string;
  /** Whether each level has its own value. */
  readonly isOfLevel?: boolean;
}

const ofCheck = (flag: string, valueOf: (check: AnyCheck, level?: string) => string): Knob => ({
  flag,
  isOfCheck: true,
  pathOf: (check) => `checks.${check}.${flag.replaceAll('-', '_')}`,
  valueOf: (config, name, level) => {
    const named = allChecks(config).find((each) => each.name === name);
    return named === undefined ? '' : valueOf(named, level);
  },
});

const ofLevel = (flag: string, valueOf: (threshold: Condition) => number): Knob => ({
  ...ofCheck(flag, (check, level) => {
    const threshold =
      levelsOf(check).find(({ severity }) => severity === (level ?? null))?.threshold ?? null;
    return threshold === null ? '' : String(valueOf(threshold));
  }),
  isOfLevel: true,
});

/** For a key that Prometheus rules have too. */
const orOfRule = (knob: Knob, field: 'forMs' | 'keepFiringMs'): Knob => ({
  ...knob,
  valueOf: (config, name) => {
    const [rule] = rulesNamed(config, name);
    return knob.valueOf(config, name) || (rule === undefined ? '' : durationText(rule[field]));
  },
});

const KNOBS: readonly Knob[] = [
  orOfRule(
    ofCheck('for', (check) =>
      isPlain(check) || check.among === null
        ? durationText(check.forMs)
        : `${check.among.count} of ${check.among.readings}`,
    ),
    'forMs',
  ),
  ofLevel('above', ({ high }) => high),
  ofLevel('below', ({ low }) => low),
  ofLevel('recover', ({ kind, recoverHigh, recoverLow }) =>
    kind === 'below' ? recoverLow : recoverHigh,
  ),
  ofCheck('missing', (check) => {
    const ms = isPlain(check) ? check.condition.missingMs : missingMsOf(check);
    return ms === null ? '' : durationText(ms);
  }),
  orOfRule(
    ofCheck('keep-firing-for', (check) => durationText(isPlain(check) ? 0 : check.keepFiringMs)),
    'keepFiringMs',
  ),
  ofCheck('cooldown', (check) => durationText(isPlain(check) ? 0 : check.cooldownMs)),
  ofCheck('stale-after', (check) =>
    durationText(isPlain(check) ? STALE_AFTER_MS : check.staleAfterMs),
  ),
  ...(['grace', 'interval'] as const).map((flag): Knob => ({
    flag,
    isOfCheck: true,
    pathOf: (name) => `heartbeats.${name}.${flag}`,
    valueOf: ({ heartbeats = [] }, name) => {
      const heartbeat = heartbeats.find((each) => each.name === name);
      return heartbeat === undefined ? '' : durationText(heartbeat[`${flag}Ms`]);
    },
  })),
  ...(['groupWait', 'groupInterval', 'repeatInterval'] as const).map((key): Knob => {
    const flag = key.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`);
    return {
      flag,
      isOfCheck: false,
      pathOf: () => `route.${flag.replace('-', '_')}`,
      valueOf: ({ route }) => durationText(route[`${key}Ms`]),
    };
  }),
];

/** Each value is a what-if of its own. */
const VALUES_MAX = 20;

interface Flags extends RangeFlags {
  readonly check: string;
  readonly level?: string;
  readonly output: Format;
}

export function tuneCommand(io: CommandIo): Command {
  const command: Command = new Command('tune')
    .description('show what a check would have done with other values')
    .argument('<data-dir>', 'data directory of a node; opened read-only, even while the node runs')
    .requiredOption(
      '--check <name>',
      'the check, heartbeat or Prometheus rule whose alerts are counted',
    )
    .option('--level <name>', 'the level whose threshold is tried, in a check with levels')
    .addOption(outputOption())
    .addHelpText('after', HELP);
  for (const { flag } of KNOBS) {
    const list = new Option(`--${flag} <values>`, `values to try, separated by commas`);
    command.addOption(list.argParser((text) => text.split(',').filter((each) => each !== '')));
  }
  for (const option of rangeOptions()) command.addOption(option);
  return command.action(async (directory: string, flags: Flags) => {
    const given = command.opts<Readonly<Record<string, readonly string[] | undefined>>>();
    const knobs = KNOBS.flatMap((knob) => {
      const name = knob.flag.replace(/-[a-z]/g, (letter) => letter.slice(1).toUpperCase());
      const values = given[name];
      return values === undefined ? [] : [{ knob, values }];
    });
    const [chosen, second] = knobs;
    if (chosen === undefined || second !== undefined) {
      const names = KNOBS.map(({ flag }) => `--${flag}`).join(', ');
      return command.error(`error: name one thing to try: ${names}`);
    }
    if (chosen.values.length === 0) {
      command.error(
        `error: --${chosen.knob.flag} names no value (hint: separate values by commas)`,
      );
    }
    if (chosen.values.length > VALUES_MAX) {
      command.error(`error: at most ${VALUES_MAX} values can be tried at once`);
    }
    if (flags.level !== undefined && chosen.knob.isOfLevel !== true) {
      command.error('error: --level requires --above, --below or --recover');
    }
    const { range, remarks } = rangeOf(flags, command);
    await new Output(io.stderr).lines(remarks);
    const { check, level, output: format } = flags;
    io.finish(await tune({ ...chosen, ...range, directory, check, level, format }, io));
  });
}

const HELP = `${POINT_HELP}

Each value is one what-if over the range (tocsin replay --set). NOT-FIRED counts breaches that ended before
they had lasted for \`for\`, and LONGEST is the longest of them. DELAY is the median time from a breach to the
first notification of it. Breaches that had lasted and ended while their alerts were deferred are counted in a
note, and as endedDeferred in JSON.

Exit codes: 0 shown; 2 wrong usage; 1 the directory cannot be used; 3 part of the range is not known, or a
notification still waits at its end; 5 stored data is damaged; 70 the proof of a what-if failed.

Examples:
  tocsin tune /var/lib/tocsin --check Latency --for 5s,10s,15s,30s --from -1d
  tocsin tune /var/lib/tocsin --check HighLoad --level warning --above 6,8,10
  tocsin tune /var/lib/tocsin --check HighLoad --for '2 of 3,3 of 5'
  tocsin tune /var/lib/tocsin --check Latency --group-wait 5s,30s,1m`;

interface TuneArgs extends WrittenRange {
  readonly directory: string;
  readonly check: string;
  readonly level: string | undefined;
  readonly knob: Knob;
  readonly values: readonly string[];
  readonly format: Format;
}

type Row = ListRow<'values'>;

function tune(args: TuneArgs, terminals: Terminals): Promise<ExitCode> {
  const stderr = new Output(terminals.stderr);
  return inRecording(args.directory, terminals, async (recording) => {
    try {
      const span = await spanOf(recording, args, stderr);
      if (!span.ok) {
        await stderr.lines([`error: ${sentenceOf(span)}`]);
        return EXIT.usage;
      }
      const tried = await rowsOf(recording, { ...args, ...span.value }, terminals);
      if (typeof tried === 'string') {
        await stderr.lines([`error: ${tried}`]);
        return EXIT.fault;
      }
      const { known, rows, waiting } = tried;
      if (known !== EXIT.ok) await stderr.lines([NOT_WHOLE]);
      if (rows.length === 0) return known;
      await new Output(terminals.stdout).lines(
        listLines('values', columnsOf(args.knob), rows, args.format),
      );
      if (waiting.length === 0) return known;
      await stderr.lines([`unknown: with ${waiting.join(' and ')}, ${STILL_WAITS}`]);
      return known === EXIT.ok ? EXIT.unknown : known;
    } catch (error) {
      if (!(error instanceof ChangeRefused) && !(error instanceof TooManyMessages)) throw error;
      await stderr.lines([`error: ${error.message}`]);
      return EXIT.usage;
    }
  });
}

interface Tried {
  readonly rows: readonly Row[];
  /** The exit code of a range that is not wholly known. */
  readonly known: ExitCode;
  /** The values with which a recorded notification still waits at the end. */
  readonly waiting: readonly string[];
}

/** The present value first, then each given value; a sentence if a proof failed. */
async function rowsOf(
  recording: Recording,
  args: TuneArgs & Span,
  { stderr }: Terminals,
): Promise<Tried | string> {
  const { check, knob, level, values } = args;
  let path = knob.pathOf(check) + (level === undefined ? '' : `.${level}`);
  const rows: Row[] = [];
  const waiting: string[] = [];
  const inForce = new Set<string>();
  let known: ExitCode = EXIT.ok;
  // The API may have deleted the check since: then its last version counts.
  let lastOfApi: Config | undefined;
  const note = ({ config, definitions }: State): void => {
    const keys = [definitionKey('checks', check), definitionKey('heartbeats', check)];
    if (keys.some((key) => get(definitions, key) !== undefined)) lastOfApi = config?.command.config;
  };
  for (const value of [null, ...values]) {
    const progress = new Progress(stderr, recording.segments);
    const setting = settingsOf(value === null ? [] : [`${path}=${value}`]);
    if (!setting.ok) throw new ChangeRefused(sentenceOf(setting));
    const wanted: readonly Wanted[] = setting.value.map((each) => each.wanted);
    const { start, end } = args;
    const counts = new CheckCounts(check, start);
    const { differences, run } = await whatIfOver(recording, {
      wanted,
      start,
      end,
      toleranceMs: 0,
      onProgress: (index) => progress.at(index),
      onBegin: (state) => {
        counts.begin(state);
        if (value === null) note(state);
        const first = state.config?.command.config;
        if (value === null && first !== undefined) inForce.add(knob.valueOf(first, check, level));
      },
      onFacts: (at, facts, after) => {
        if (at > end) return;
        counts.take(at, facts);
        if (value !== null || after.config === null) return;
        if (!facts.some(({ kind }) => kind === 'config' || kind === 'definition')) return;
        note(after);
        // Of those before the range only the last one was in force in it.
        if (at < start) inForce.clear();
        inForce.add(knob.valueOf(after.config.command.config, check, level));
      },
    });
    progress.clear();
    if (run.fault !== null) return `the proof failed, so there is no answer: ${run.fault}`;
    known = knowledgeOf(run, args);
    if (run.stateOfB === null) return { known, rows: [], waiting };
    const atEnd = run.stateOfB.config?.command.config;
    const config = namesakesIn(atEnd, check) > 0 ? atEnd : (lastOfApi ?? atEnd);
    const named = namesakesIn(config, check);
    const isRule = config !== undefined && named === 0 && rulesNamed(config, check).length > 0;
    if (config === undefined || (named === 0 && !isRule)) {
      throw new ChangeRefused(`there is no check ${check} at the end of the range`);
    }
    // The first run has no change, and shows what has the name.
    if (isRule && knob.isOfCheck) path = `rules.${check}.${knob.flag.replaceAll('-', '_')}`;
    if (value === null && knob.isOfLevel === true) requireLevel(config, args);
    if (value === null && named > 1) await new Output(stderr).lines([sharedNote(named, args)]);
    const messages = run.messages.b.filter((message) => isAbout(message, check, args));
    const isOpen = differences.overdue.some(({ a }) => a !== null && isAbout(a, check, args));
    if (value !== null && isOpen) waiting.push(value);
    const notes = [...run.deferred.map(deferredSentence), ...endedSentences(counts)];
    await new Output(stderr).lines(
      notes.map((note) => `note: with ${value ?? 'no change'}, ${note}`),
    );
    rows.push({
      value: value ?? knob.valueOf(config, check, level),
      isNow: value === null,
      firings: counts.firings,
      delivered: deliveredIn(messages),
      notFired: counts.notFired,
      longestMs: counts.longestMs,
      endedDeferred: counts.endedDeferred,
      delayMs: delayOf(messages),
    });
  }
  // A check has no value while it does not exist.
  inForce.delete('');
  if (inForce.size > 1) {
    const all = [...inForce].join(' and ');
    await new Output(stderr).lines([
      `note: the value changed in the range: the first row is what happened with ${all}`,
    ]);
  }
  return { known, rows, waiting };
}

function namesakesIn(config: Config | undefined, check: string): number {
  if (config === undefined) return 0;
  return [...allChecks(config), ...(config.heartbeats ?? [])].filter(({ name }) => name === check)
    .length;
}

/** One threshold in place of the levels would be another check. */
function requireLevel(config: Config, { check, level }: TuneArgs): void {
  const named = allChecks(config).find(({ name }) => name === check);
  const levels = (named === undefined ? [] : levelsOf(named)).flatMap(
    ({ severity }) => severity ?? [],
  );
  if (level === undefined ? levels.length === 0 : levels.includes(level)) return;
  throw new ChangeRefused(
    levels.length === 0
      ? `${check} has no levels (hint: leave out --level)`
      : `${check} has the levels ${levels.join(', ')} (hint: name one with --level)`,
  );
}

function sharedNote(checks: number, { check, knob }: TuneArgs): string {
  const values = knob.isOfCheck ? 'the values are those of the first, and ' : '';
  return `note: ${checks} checks have the name ${check}: ${values}the alerts of all are counted`;
}

function endedSentences({ endedDeferred }: CheckCounts): readonly string[] {
  if (endedDeferred === 0) return [];
  const why = 'the breach lasted for `for`, and ended while its alert was deferred';
  return [`${counted(endedDeferred, 'deferred alert')} never fired: ${why}`];
}

function isAbout({ alerts, endedAt, result }: WhatIfMessage, check: string, span: Span): boolean {
  if (result !== 'delivered' || endedAt < span.start || endedAt > span.end) return false;
  return alerts.some(({ labels }) =>
    labels.some((text, i) => {
      return i % 2 === 0 && text === 'alertname' && labels[i + 1] === check;
    }),
  );
}

function deliveredIn(messages: readonly WhatIfMessage[]): Record<string, number> {
  const counts = new Map<string, number>();
  for (const { receiver } of messages) counts.set(receiver, (counts.get(receiver) ?? 0) + 1);
  return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function delayOf(messages: readonly WhatIfMessage[]): number | null {
  const delays = messages.flatMap(({ decidedAt, endedAt, episodes, reason }) => {
    const episode = episodes.findLast(({ from }) => from <= decidedAt);
    return reason === 'first notification' && episode !== undefined
      ? [endedAt - episode.breachedAt]
      : [];
  });
  return delays.sort((a, b) => a - b)[delays.length >> 1] ?? null;
}

function columnsOf({ flag }: Knob): readonly Column<Row>[] {
  const count = (value: number): string => (value === 0 ? '·' : String(value));
  return [
    { title: flag.toUpperCase(), text: ({ value }) => value },
    { title: 'FIRINGS', text: ({ firings }) => count(firings) },
    { title: 'NOTIFIED', text: ({ delivered }) => deliveredText(delivered) },
    { title: 'DELAY', text: ({ delayMs }) => (delayMs === null ? '·' : secondsText(delayMs)) },
    { title: 'NOT-FIRED', text: ({ notFired }) => count(notFired) },
    { title: 'LONGEST', text: ({ longestMs }) => (longestMs === 0 ? '·' : secondsText(longestMs)) },
    { title: 'NOW', text: ({ isNow }) => (isNow ? 'now' : '·') },
  ];
}

function deliveredText(delivered: Row['delivered']): string {
  const texts = Object.entries(delivered).map(([receiver, times]) => `${receiver} ${times}`);
  return texts.length === 0 ? '·' : texts.join(', ');
}

function secondsText(ms: number): string {
  return `${(ms / 1_000).toFixed(1)}s`;
}
