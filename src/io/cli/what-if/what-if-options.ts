/** Defines the flags of `tocsin what-if`, and resolves their values against a recording. */

import { Option } from 'commander';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { DISK, readConfigFile, type ConfigFiles } from '#config/files/file.ts';
import { parseMatchers } from '#config/matcher-text.ts';
import { problemText } from '#config/problems.ts';
import type { Revision } from '#replay/reader/definition-history.ts';
import { originalOf, revisionsOf } from '#replay/reader/revisions.ts';
import { pointIn } from '#replay/reader/written-range.ts';
import { parseNextTime, parsePoint, type Clock, type Point } from '#replay/recording/point.ts';
import { entryUpTo } from '#replay/recording/range.ts';
import { recordedState, type Recording } from '#replay/recording/recording.ts';
import type { AlertQuery } from '#replay/timeline/alert-filter.ts';
import type { RequestedChange } from '#replay/what-if/changes.ts';
import type { Outage } from '#replay/what-if/outcome-models.ts';
import type { OutcomeModel } from '#replay/what-if/receivers.ts';
import { fileCommandOf } from '#state/config/lists.ts';
import { entries } from '#state/store/table.ts';
import { PageHashes } from '#storage/snapshots/root.ts';
import { FileEdits } from '#tools/plan/file-edits.ts';
import { withKeysOf } from '#tools/plan/recorded-files.ts';
import { withSecretsOf } from '#tools/plan/secrets-in-force.ts';
import { durationFlag } from '../shared/flag-values.ts';
import type { Format } from '../shared/render-table.ts';
import { parseSettings, parseWithout, type WantedEdit } from './what-if-edits.ts';

export interface WhatIfFlags {
  readonly config?: string;
  readonly set?: readonly string[];
  readonly without?: readonly string[];
  readonly withSilence?: readonly string[];
  readonly outcomes?: string;
  /** How long before the range the simulation starts, in milliseconds. */
  readonly warmUp?: number;
  readonly senders?: 'all';
  readonly failIfLost?: true;
  readonly allSeries?: true;
  /** Notifications whose times differ by at most this many milliseconds count as simultaneous. */
  readonly tolerance?: number;
  readonly output: Format;
  readonly verbose?: true;
  /**
   * These filter the output: `receiver` by receiver, `text` by a word in an alert, a group or a reason, and `alert` by
   * alert.
   */
  readonly receiver?: string;
  readonly text?: string;
  readonly alert?: AlertQuery;
}

const collectRepeated = (text: string, before: readonly string[] = []): readonly string[] => [
  ...before,
  text,
];

export function whatIfOptions(): readonly Option[] {
  return [
    new Option(
      '--config <file[@point]>',
      'simulate the edits in this configuration file; with a point, simulate a reload of the whole file at that point',
    ),
    new Option(
      '--set <path=value>',
      'simulate one changed setting, such as checks.HighCpu.for=30s; may be repeated',
    ).argParser(collectRepeated),
    new Option(
      '--without <thing>',
      'simulate the history without something, such as silence:ID, config:N, inhibition:N or interval:NAME; may be repeated',
    ).argParser(collectRepeated),
    new Option(
      '--with-silence <matchers@from..to>',
      'simulate an additional silence, such as team=db@12:00..12:30; may be repeated',
    ).argParser(collectRepeated),
    new Option(
      '--outcomes <model>',
      'simulate how receivers respond: recorded (as they did), ideal (every attempt succeeds), or down:RECEIVER@FROM..TO (one receiver fails in that period)',
    ),
    new Option(
      '--warm-up <duration>',
      'start the simulation this long before the range (default: derived from the configuration)',
    ).argParser(durationFlag),
    new Option(
      '--senders <all>',
      'also count notifications to channel types that this build does not support',
    ).choices(['all']),
    new Option(
      '--fail-if-lost',
      'exit with 1 only if an alert that was notified would reach nobody, or an alert that woke somebody would wake nobody, and not for every difference',
    ),
    allSeriesOption(),
  ];
}

export function allSeriesOption(): Option {
  return new Option(
    '--all-series',
    'also evaluate the series that cannot affect an alert; this is slower, but verifies the states against the snapshots',
  );
}

export const ON_A_NODE_HELP = `On a running node, the command needs the scope what-if, and waits for other what-ifs. List all
members in --url, so that a follower does the work.`;

const PARTS = ['config', 'set', 'without', 'withSilence', 'outcomes'] as const;

export function hasChange(flags: WhatIfFlags): boolean {
  return PARTS.some((part) => flags[part] !== undefined);
}

export interface WhatIfQuery {
  readonly wanted: readonly RequestedChange[];
  readonly edits: readonly WantedEdit[];
  /** The edits of `--config FILE`. Absent if the file replaces the recorded files as a whole. */
  readonly fileEdits?: FileEdits | undefined;
  readonly model: OutcomeModel;
  readonly outages: readonly Outage[];
}

/**
 * Resolves the flags against the recording. For example, points become times, and `config:N` becomes an entry. `files`
 * replaces the disk. `end` is the end of the range, in epoch milliseconds.
 */
export async function queryOf(
  recording: Recording,
  flags: WhatIfFlags,
  {
    clock,
    end,
    files,
  }: { readonly clock: Clock; readonly end: number; readonly files?: ConfigFiles | undefined },
): Promise<Parsed<WhatIfQuery>> {
  const wanted: RequestedChange[] = [];
  // The client of a member must learn no secret. Whoever can read a data directory has the secrets anyway.
  const keepsSecrets = files !== undefined;
  const settings = parseSettings(flags.set ?? [], keepsSecrets);
  if (!settings.ok) return settings;
  const edits = [...settings.value];
  let fileEdits: FileEdits | undefined;
  if (flags.config !== undefined) {
    const file = await fileOf(recording, flags.config, clock, files);
    if (!file.ok) return file;
    const { command: sent, from } = file.value;
    const inForce = await fileInForce(recording, from ?? end);
    const withRecorded = keepsSecrets ? withSecretsOf : withKeysOf;
    const command = inForce === null ? sent : withRecorded(sent, inForce);
    if (inForce !== null && from === null) fileEdits = new FileEdits(inForce, command);
    wanted.push({ ...file.value, command, ...(fileEdits && { withEdits: fileEdits.applyTo }) });
  }
  for (const text of flags.without ?? []) {
    const isEdit = !/^(config|silence):/.test(text);
    const left = isEdit ? parseWithout(text) : await resolveWithout(recording, text, clock);
    if (!left.ok) return left;
    if ('wanted' in left.value) edits.push(left.value);
    else wanted.push(left.value);
  }
  for (const text of flags.withSilence ?? []) {
    const silence = await silenceOf(recording, text, clock);
    if (!silence.ok) return silence;
    wanted.push(silence.value);
  }
  const outcomes = await outcomesOf(recording, flags.outcomes ?? 'recorded', clock);
  if (!outcomes.ok) return outcomes;
  return good({
    wanted: [...wanted, ...edits.map((each) => each.wanted)],
    edits,
    fileEdits,
    ...outcomes.value,
  });
}

/**
 * Splits the value of `--config`, which is `FILE` or `FILE@POINT`. If a file exists under the whole string, the @ is
 * part of its name.
 */
export function fileAndPoint(
  text: string,
  { exists }: ConfigFiles,
): readonly [file: string, point: string | null] {
  const [, before = '', point] = /^(.+?)@(@?[^@]+)$/.exec(text) ?? [];
  return point === undefined || exists(text) ? [text, null] : [before, point];
}

/** Reads the configuration that `--config` names. */
async function fileOf(
  recording: Recording,
  text: string,
  clock: Clock,
  files: ConfigFiles | undefined,
): Promise<Parsed<Extract<RequestedChange, { readonly kind: 'config' }>>> {
  const [file, point] = fileAndPoint(text, files ?? DISK);
  const read = await readConfigFile({ file, isSimulated: true }, '--config', files);
  if (!read.ok) return bad(read.problems.map(problemText).join('\n'));
  const from = point === null ? good(null) : await timeOf(recording, point, clock);
  if (!from.ok) return from;
  const command: ApplyConfig = { kind: 'config', ...read.command };
  return good({ kind: 'config', command, from: from.value, text: file });
}

/** Returns the configuration file that was in force at a time. Returns null if the log does not have its text. */
async function fileInForce(recording: Recording, at: number): Promise<ApplyConfig | null> {
  let last: Revision | undefined;
  for await (const revision of revisionsOf(recording, { damages: [] })) {
    if (revision.at > at) break;
    last = revision;
  }
  const original = last && (await originalOf(recording, last));
  return original && original.file.command.source !== '' ? fileCommandOf(original.file) : null;
}

/** Resolves `--without config:N` or `--without silence:ID` against the recording. */
async function resolveWithout(
  recording: Recording,
  text: string,
  clock: Clock,
): Promise<Parsed<RequestedChange>> {
  if (text.startsWith('config:')) return configurationOf(recording, text);
  const written = parsePoint(text, clock);
  if (!written.ok) return written;
  const found = await pointIn(recording, written.value);
  const id = text.slice('silence:'.length);
  const isKnown = found.ok || (await isSilenceBeforeLog(recording, id));
  return isKnown ? good({ kind: 'without silence', id }) : found;
}

/**
 * Returns whether `id` identifies a silence that was created before the retained log begins. Exactly one silence of the
 * first known state must have an id that starts with `id`.
 */
async function isSilenceBeforeLog(recording: Recording, id: string): Promise<boolean> {
  const logFrom = recording.segments[0] ?? 1;
  const first = recording.manifests.find(({ index }) => index >= logFrom - 1);
  if (logFrom === 1 || first === undefined) return false;
  const state = await recordedState(recording, first, new PageHashes(), ['silences']);
  if (typeof state === 'string') return false;
  return [...entries(state.silences)].filter(([key]) => key.startsWith(id)).length === 1;
}

/**
 * Resolves `config:N` to the Nth configuration. If there are fewer than N, resolves it to the configuration in entry N.
 */
async function configurationOf(
  recording: Recording,
  text: string,
): Promise<Parsed<RequestedChange>> {
  const wanted = Number(text.slice('config:'.length));
  let [found, previous]: (Revision | undefined)[] = [];
  let before: Revision | undefined;
  for await (const revision of revisionsOf(recording, { damages: [] })) {
    const isNumber = revision.file.number === wanted;
    if (revision.isReload && (isNumber || revision.index === wanted))
      [found, before] = [revision, previous];
    previous = revision;
    if (isNumber) break;
  }
  if (found !== undefined) {
    const original = before && (await originalOf(recording, before));
    if (!original && (before !== undefined || (recording.segments[0] ?? 1) > 1))
      return bad(
        `the configuration before ${text} is not in this log`,
        'name its file with --config',
      );
    return good({
      kind: 'without config',
      index: found.index,
      before: original ? fileCommandOf(original.file) : null,
    });
  }
  const count = previous?.file.number ?? 0;
  return bad(
    `there is no ${text}: the log holds config:1 to config:${count}`,
    'tocsin config log lists them',
  );
}

async function silenceOf(
  recording: Recording,
  text: string,
  clock: Clock,
): Promise<Parsed<RequestedChange>> {
  const span = await spanOf(recording, text, clock);
  if (!span.ok) return span;
  const matchers = parseMatchers(span.value.before, false);
  if (!matchers.ok) return matchers;
  return good({
    kind: 'with silence',
    matchers: matchers.value,
    from: span.value.from,
    to: span.value.to,
  });
}

async function outcomesOf(
  recording: Recording,
  text: string,
  clock: Clock,
): Promise<Parsed<Pick<WhatIfQuery, 'model' | 'outages'>>> {
  if (text === 'recorded' || text === 'ideal') return good({ model: text, outages: [] });
  if (!text.startsWith('down:')) {
    return bad(
      `"${text}" is not a model of receivers`,
      'write recorded, ideal, or down:RECEIVER@FROM..TO',
    );
  }
  const span = await spanOf(recording, text.slice('down:'.length), clock);
  if (!span.ok) return span;
  const { before: receiver, from, to: until } = span.value;
  return good({ model: 'down', outages: [{ receiver, from, until }] });
}

/**
 * Parses `WHAT@FROM..TO`, where FROM and TO are points. Returns WHAT as `before`, and both times in epoch milliseconds.
 */
async function spanOf(
  recording: Recording,
  text: string,
  clock: Clock,
): Promise<Parsed<{ readonly before: string; readonly from: number; readonly to: number }>> {
  const [, before, first, last] = /^(.+?)@(@?[^@]+?)\.\.(@?[^@]+)$/.exec(text) ?? [];
  if (before === undefined || first === undefined || last === undefined) {
    return bad(`"${text}" has no time`, 'write …@FROM..TO, such as team@12:00..12:30');
  }
  const from = await timeOf(recording, first, clock);
  if (!from.ok) return from;
  const next = parseNextTime(last, clock);
  const wallEnd = next?.after(recording.clock.wallTimeOf(from.value));
  const to =
    wallEnd !== undefined
      ? good(recording.clock.logTimeOf(wallEnd))
      : await timeOf(recording, last, clock);
  if (!to.ok) return to;
  if (to.value <= from.value) return bad(`"${text}" ends before it begins`, 'exchange both ends');
  return good({ before, from: from.value, to: to.value });
}

async function timeOf(recording: Recording, text: string, clock: Clock): Promise<Parsed<number>> {
  const written = parsePoint(text, clock);
  if (!written.ok) return written;
  const point = await pointIn(recording, written.value);
  return point.ok ? timeAt(recording, point.value) : point;
}

/** Returns the time of a point of this log, in epoch milliseconds. */
export async function timeAt(recording: Recording, point: Point): Promise<Parsed<number>> {
  if (point.kind === 'time') return good(point.at);
  const entry = await entryUpTo(recording, point);
  return entry === null
    ? bad(`the time of entry ${point.index} is not in this log`, 'name a time')
    : good(entry.at);
}
