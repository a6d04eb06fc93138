/**
 * `tocsin tune DATA-DIR --check NAME --for 5s,10s,30s` shows what would have happened with other values for one setting
 * of a check or of the root route. It runs one what-if for each value; replay/what-if/tune.ts has the analysis.
 */

import { Command, InvalidArgumentError, Option } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { durationText, parseDuration } from '#base/lib/time/durations.ts';
import { spanText } from '#base/lib/time/time-text.ts';
import type { Condition } from '#commands/config/config.ts';
import { STALE_AFTER_MS } from '#commands/config/expression-checks.ts';
import { missingMsOf } from '#replay/checks/breach-words.ts';
import type { WrittenRange } from '#replay/reader/written-range.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { ChangeRefused, type RequestedChange } from '#replay/what-if/changes.ts';
import { QuietSeriesFinder } from '#replay/what-if/quiet-series/quiet-series.ts';
import { rulesNamed } from '#replay/what-if/rule-edits.ts';
import { tryValues, type Knob, type Trial, type TuneCallbacks } from '#replay/what-if/tune.ts';
import { findTunedName } from '#replay/what-if/tuned-name.ts';
import { AFTER_MS } from '#replay/what-if/what-if.ts';
import { allChecks, isPlain, levelsOf, type AnyCheck } from '#views/conditions/check-of-alert.ts';
import {
  POINT_HELP,
  rangeOf,
  rangeOptions,
  sentenceOf,
  type RangeFlags,
} from '../history/range-options.ts';
import { Progress } from '../history/replay-progress.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import type { ListRow } from '../shared/documents.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';
import { parseSettings } from './what-if-edits.ts';
import { allSeriesOption, ON_A_NODE_HELP } from './what-if-options.ts';
import { leftOutText } from './what-if-print.ts';
import {
  coverageExitOf,
  PARTLY_UNKNOWN,
  spanOf,
  STILL_WAITS,
  whatIfsOver,
  inWhatIf,
  type Span,
} from './what-if-run.ts';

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

/** Extends a knob to Prometheus rules, which have the same setting in `field`. */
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
  ofCheck('stale-after', (check) => durationText(check.staleAfterMs ?? STALE_AFTER_MS)),
  ...(['grace', 'interval'] as const).map((flag): Knob => ({
    flag,
    isOfCheck: true,
    pathOf: (name) => `heartbeats.${name}.${flag}`,
    valueOf: ({ heartbeats = [] }, name) => {
      const heartbeat = heartbeats.find((each) => each.name === name);
      return heartbeat === undefined ? '' : durationText(heartbeat[`${flag}Ms`]);
    },
  })),
  {
    flag: 'close-after',
    isOfCheck: true,
    pathOf: (name) => `intakes.${name}.close_after`,
    valueOf: ({ intakes = [] }, name) => {
      const intake = intakes.find((each) => each.name === name);
      return intake === undefined ? '' : durationText(intake.closeAfterMs);
    },
  },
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

/** The maximum number of values in one run, because each value costs a fold of the range. */
const VALUES_MAX = 20;

interface Flags extends RangeFlags {
  readonly check: string;
  readonly level?: string;
  readonly currentFor?: number;
  readonly allSeries?: true;
  readonly output: Format;
}

export function tuneCommand(io: CommandIo): Command {
  const command: Command = new Command('tune')
    .argument('<data-dir>', 'data directory of a node; it is only read, so the node may be running')
    .requiredOption(
      '--check <name>',
      'name of the check, heartbeat, intake, Prometheus rule or pushed alert whose firings are counted',
    )
    .option('--level <name>', 'for a check with levels, the level whose threshold is changed')
    .option(
      '--current-for <duration>',
      'for a pushed alert, the `for` that its rule has now; without it, each value of --for is added to that `for`',
      parseFor,
    )
    .addOption(allSeriesOption())
    .addOption(outputOption())
    .addHelpText('after', HELP);
  for (const { flag } of KNOBS) {
    const list = new Option(
      `--${flag} <values>`,
      'values to try for the setting that the flag is named after, separated by commas',
    );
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
    const { allSeries, check, currentFor: currentForMs, level, output: format } = flags;
    io.finish(
      await tune(
        { ...chosen, ...range, directory, check, currentForMs, level, allSeries, format },
        io,
      ),
    );
  });
}

function parseFor(text: string): number {
  const parsed = parseDuration(text);
  if (parsed.ok) return parsed.value;
  throw new InvalidArgumentError(`${parsed.hint}.`);
}

const HELP = `${POINT_HELP}

Give exactly one flag with values to try, such as --for or --above. The command simulates the range
once for each value, as tocsin what-if --set does. The first row shows what really happened.

Some of the columns:
  DELAY      the median time from the start of a breach to its first notification
  NOT-FIRED  the number of breaches that ended before they had lasted for \`for\`
  LONGEST    the duration of the longest of those breaches

A breach that lasted long enough can still end without firing, if its alert was deferred for lack of
capacity. A note counts such breaches; in JSON they are in endedDeferred.

For an alert that Prometheus pushes, only a longer \`for\` can be tried. Tocsin knows how long each
firing lasted, but never heard of the breaches that were too short to fire.

${ON_A_NODE_HELP}

Exit codes:
  0  success
  1  the data directory cannot be used, or the node has refused the request
  2  invalid command line
  3  part of the range is not known, or a notification is still unsent when the range ends
  4  the node cannot be reached
  5  stored data is damaged
  70 internal error: the simulation could not reproduce the recorded history

Examples:
  tocsin tune /var/lib/tocsin --check Latency --for 5s,10s,15s,30s --from -1d
  tocsin tune --url http://tocsin-2:9093 --check Latency --for 5s,30s --from -1d
  tocsin tune /var/lib/tocsin --check HighLoad --level warning --above 6,8,10
  tocsin tune /var/lib/tocsin --check HighLoad --for '2 of 3,3 of 5'
  tocsin tune /var/lib/tocsin --check HighErrorRate --current-for 2m --for 5m,10m
  tocsin tune /var/lib/tocsin --check Latency --group-wait 5s,30s,1m`;

interface TuneArgs extends WrittenRange {
  readonly directory: string;
  readonly check: string;
  readonly level: string | undefined;
  readonly currentForMs: number | undefined;
  readonly knob: Knob;
  readonly values: readonly string[];
  readonly allSeries: true | undefined;
  readonly format: Format;
}

type Row = ListRow<'values'>;

function tune(args: TuneArgs, terminals: Terminals): Promise<ExitCode> {
  const stderr = new Output(terminals.stderr);
  return inWhatIf(args.directory, terminals, async (recording) => {
    const span = await spanOf(recording, args, stderr);
    const found = await findTunedName(recording, args.check, { from: span.start, to: span.end });
    const { lastRun, rows, seriesLeftOut, waiting } = await tryValues(
      { ...args, ...span, ...found },
      callbacksOf(recording, args, span, terminals),
    );
    if (lastRun.fault !== null) {
      return stderr.fail(EXIT.fault, `the proof failed, so there is no answer: ${lastRun.fault}`);
    }
    if (seriesLeftOut > 0) await stderr.lines([`note: ${leftOutText(seriesLeftOut)}`]);
    const known = coverageExitOf(lastRun, span);
    if (known !== EXIT.ok) await stderr.lines([PARTLY_UNKNOWN]);
    if (rows.length === 0) return known;
    await new Output(terminals.stdout).lines(
      listLines(
        'values',
        columnsOf(args.knob, args.format),
        rows,
        args.format,
        terminals.stdout.columns,
      ),
    );
    if (waiting.length === 0) return known;
    await stderr.lines([`unknown: with ${waiting.join(' and ')}, ${STILL_WAITS}`]);
    return known === EXIT.ok ? EXIT.unknown : known;
  });
}

function callbacksOf(
  recording: Recording,
  { allSeries, check }: TuneArgs,
  span: Span,
  { stderr }: Terminals,
): TuneCallbacks {
  const finder = allSeries ? undefined : new QuietSeriesFinder(recording, { countedCheck: check });
  const diagnostics = new Output(stderr);
  return {
    runWhatIfs: async function* (trials) {
      const progress = new Progress(stderr, recording, { kind: 'time', at: span.end + AFTER_MS });
      const onProgress = (index: number, pass?: string): void => progress.at(index, pass);
      const variants = trials.map((trial) => ({ ...trial, wanted: changesOf(trial.setting) }));
      const options = { ...span, toleranceMs: 0, finder, onProgress };
      for await (const result of whatIfsOver(recording, options, variants)) {
        progress.clear();
        yield result;
      }
    },
    onNotes: (notes) => diagnostics.lines(notes.map((note) => `note: ${note}`)),
  };
}

function changesOf(setting: Trial['setting']): readonly RequestedChange[] {
  if (typeof setting !== 'string') return setting === null ? [] : [setting];
  const edits = parseSettings([setting]);
  if (!edits.ok) throw new ChangeRefused(sentenceOf(edits));
  return edits.value.map((each) => each.wanted);
}

function columnsOf({ flag }: Knob, format: Format): readonly Column<Row>[] {
  // Programs read the CSV, so it keeps its own sign for "nothing" and its plain seconds.
  const nothing = format === 'csv' ? '·' : '';
  const span = format === 'csv' ? (ms: number): string => `${(ms / 1_000).toFixed(1)}s` : spanText;
  return [
    { title: flag.toUpperCase(), text: ({ value }) => value },
    { title: 'FIRINGS', text: ({ firings }) => String(firings || nothing) },
    { title: 'NOTIFIED', text: ({ delivered }) => deliveredText(delivered) || nothing },
    { title: 'DELAY', text: ({ delayMs }) => (delayMs === null ? nothing : span(delayMs)) },
    { title: 'NOT-FIRED', text: ({ notFired }) => String(notFired || nothing) },
    { title: 'LONGEST', text: ({ longestMs }) => (longestMs === 0 ? nothing : span(longestMs)) },
    { title: 'NOW', text: ({ isNow }) => (isNow ? 'now' : nothing) },
  ];
}

function deliveredText(delivered: Row['delivered']): string {
  return Object.entries(delivered)
    .map(([receiver, times]) => `${receiver} ${times}`)
    .join(', ');
}
