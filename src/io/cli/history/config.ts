/**
 * `tocsin config` shows which configuration and which API definitions were in force at a given time, who applied them,
 * and what they changed.
 *
 * The data directory is only read, so a node may be running on it. Secrets are redacted. The exit code is 0 only if the
 * whole log could be read.
 */

import { Command } from 'commander';
import { createTwoFilesPatch } from 'diff';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { timeText, timeTextIn } from '#base/lib/time/time-text.ts';
import { integrationKey, type Config } from '#commands/config/config.ts';
import { labelValue, sameLabels, type Labels } from '#commands/labels.ts';
import { shownDefinition } from '#config/definitions/written.ts';
import { redactSecrets } from '#config/redact.ts';
import { comparable, Repetitions } from '#replay/reader/comparable.ts';
import type { Revision } from '#replay/reader/definition-history.ts';
import { HistoryReader } from '#replay/reader/reader.ts';
import { revisionsOf } from '#replay/reader/revisions.ts';
import { pointIn } from '#replay/reader/written-range.ts';
import { byOf, type ConfigurationsRead } from '#replay/recording/configurations.ts';
import { definitionIn, definitionsIn } from '#replay/recording/definitions.ts';
import { parsePoint, type Clock, type Point } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { changesBetween, type Applied } from '#replay/timeline/configuration-changes.ts';
import { actorSuffix } from '#replay/timeline/event-fields.ts';
import { changesText } from '#replay/timeline/events/config.ts';
import { detailText, whoText } from '#replay/timeline/timeline-event.ts';
import { unknownText } from '#replay/timeline/unknown-events.ts';
import { routesOf, routingOf } from '#state/match/routing.ts';
import type { Alert } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import { namesakesOf } from '#views/conditions/check-of-alert.ts';
import { isFiring } from '#views/views.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import type { ListRow } from '../shared/documents.ts';
import { Output } from '../shared/render-output.ts';
import { listLines, outputOption, type Column, type Format } from '../shared/render-table.ts';
import { withLocalTimes } from '../shared/time-flags.ts';
import {
  DEFINITIONS_UNKNOWN,
  definitionsDifference,
  definitionsText,
} from './config-definitions.ts';
import { clockOf, POINT_HELP, sentenceOf, zoneOption, type ZoneFlag } from './range-options.ts';
import { inRecording } from './recorded-range.ts';
import { withProgress } from './replay-progress.ts';

interface Flags extends ZoneFlag {
  readonly output: Format;
}

export function configCommand(io: CommandIo): Command {
  const command = new Command('config').addHelpText('after', HELP);
  command
    .command('log')
    .alias('ls')
    .description(
      'list every configuration and every change of a definition, with a summary of what changed',
    )
    .argument('<data-dir>', DATA_DIR)
    .addOption(zoneOption())
    .addOption(outputOption())
    .action(async (directory: string, flags: Flags) =>
      io.finish(await inSession(directory, io, (session) => log(session, flags))),
    );
  command
    .command('show')
    .description('print the configuration that was active at a point in the history')
    .argument('<data-dir>', DATA_DIR)
    .argument('[point]', POINT, 'latest')
    .addOption(zoneOption())
    .action(async (directory: string, point: string, flags: ZoneFlag) =>
      io.finish(await inSession(directory, io, (session) => show(session, point), flags)),
    );
  command
    .command('diff')
    .description(
      'compare two configurations, and show how the change rerouted the alerts that were firing',
    )
    .argument('<data-dir>', DATA_DIR)
    .argument('[from]', POINT, 'previous')
    .argument('[to]', POINT, 'latest')
    .addOption(zoneOption())
    .action(async (directory: string, from: string, to: string, flags: ZoneFlag) =>
      io.finish(await inSession(directory, io, (session) => diff(session, from, to), flags)),
    );
  return command;
}

const DATA_DIR = 'data directory of a node, which may be running, or a backup file';
const POINT = 'which configuration: latest, previous, config:N, or any other point in the history';

const HELP = `${POINT_HELP}

Here a point selects the configuration that was active at that moment, together with the definitions
that had been created through the API. "latest" and "previous" select the last change and the change
before it, whether it was a reload or a change of a definition. Secrets are redacted.

Exit codes:
  0  success
  1  there is no such configuration
  2  invalid command line
  3  for config log, the list may be incomplete because a part of the history is gone
  5  stored data is damaged

Examples:
  tocsin config log /var/lib/tocsin
  tocsin config show /var/lib/tocsin 2026-01-05T03:00:00Z
  tocsin config diff /var/lib/tocsin config:3 config:4`;

interface Session {
  readonly recording: Recording;
  readonly read: ConfigurationsRead;
  readonly out: Output;
  readonly diagnostics: Output;
  readonly clock: Clock;
}

function inSession(
  directory: string,
  io: Terminals,
  run: (session: Session) => Promise<ExitCode>,
  flags: ZoneFlag = {},
): Promise<ExitCode> {
  const { stderr, stdout } = io;
  const diagnostics = new Output(stderr);
  return inRecording(directory, { ...io, acceptsBackup: true }, async (opened) => {
    const recording = withProgress(opened, stderr, null);
    const damages: string[] = [];
    const clock = clockOf(flags);
    const session = { recording, read: { damages }, out: new Output(stdout), diagnostics, clock };
    const exit = await run(session);
    await diagnostics.lines(new Set(damages.map((damage) => `damaged: ${damage}`)));
    return damages.length > 0 && exit !== EXIT.usage ? EXIT.corrupt : exit;
  });
}

type LogRow = ListRow<'configurations'>;

const COLUMNS: readonly Column<LogRow>[] = [
  { title: '#', text: ({ number }) => (number === 0 ? '' : String(number)) },
  { title: 'INDEX', text: ({ index }) => String(index) },
  { title: 'TIME', text: ({ at }) => at },
  { title: 'BY', text: ({ by }) => by },
  { title: 'CHANGES', text: changesCell },
];

async function log(
  { out, read, recording, diagnostics }: Session,
  flags: Flags,
): Promise<ExitCode> {
  const format = flags.output;
  const rows: LogRow[] = [];
  const repetitions = new Repetitions(recording);
  const unknown: string[] = [];
  let before: Applied | null = null;
  let stateBefore: Revision['state'] = null;
  const isJson = format === 'json' || format === 'jsonl';
  for await (const { by, events, file, index, isReload, ...rest } of revisionsOf(recording, {
    ...read,
    unknown,
  })) {
    const at = timeText(recording.clock.wallTimeOf(rest.at));
    const { command, number } = file;
    if (isReload) {
      const changes =
        before === null ? ['first'] : (file.changes ?? changesBetween(before, command));
      const sameAs = await repetitions.firstOf(file);
      rows.push({ number, index, at, by, origin: command.origin, changes, sameAs });
      before = command;
    }
    for (const event of events) {
      const { actor, change, changes, effectUnknown, kind, name } = event;
      // A revision from the journal covers a whole entry, which may have the changes of several people.
      const author = change === 'taken over' ? by : byOf(actor);
      const last = rows.at(-1);
      const former = event.replaced && stateBefore && definitionIn(stateBefore, event);
      const shown = former ? shownDefinition(kind, former.text) : null;
      if (isJson && last !== undefined) {
        const own = { index, at, by: author, kind, name, change, changes: changes ?? [] };
        (last.definitions ??= []).push({
          ...own,
          ...(effectUnknown && { effectUnknown }),
          ...(shown !== null && { replaced: JSON.parse(shown) as Record<string, unknown> }),
        });
      } else {
        // In a table, each change of a definition gets a row without a number. The actor is removed from the text,
        // because it has a column.
        const text = `${whoText(event)} ${detailText(event).replace(actorSuffix(actor), '')}`;
        const texts = shown === null ? [text] : [text, `it was ${shown}`];
        rows.push({ number: 0, index, at, by: author, origin: '', changes: texts, sameAs: null });
      }
    }
    stateBefore = rest.state;
  }
  await out.lines(
    listLines('configurations', COLUMNS, withLocalTimes(rows, flags), format, out.columns),
  );
  await diagnostics.lines(unknown.map((sentence) => `unknown: ${sentence}`));
  // The list has every configuration that this member has applied, so the unrecorded times do not change the exit code.
  const unrecorded = recording.clock.inWallTime(recording.unrecorded);
  await diagnostics.lines(unrecorded.map((part) => `note: ${unknownText(part)}`));
  return unknown.length === 0 ? EXIT.ok : EXIT.unknown;
}

function changesCell({ changes, sameAs }: LogRow): string {
  const text = changesText(changes, 'none');
  return sameAs === null ? text : `as config:${sameAs}; ${text}`;
}

async function show(session: Session, name: string): Promise<ExitCode> {
  const found = await choose(session, [name]);
  if (typeof found === 'number') return found;
  const [configuration] = found;
  if (configuration === undefined) return EXIT.refused;
  const { file, state } = configuration;
  const notes = state === null ? [`note: ${DEFINITIONS_UNKNOWN}`] : [];
  await session.diagnostics.lines([headOf(configuration, session.clock), ...notes]);
  await session.out.lines([redactSecrets(file.command.source).trimEnd()]);
  const defined = state === null ? '' : definitionsText(definitionsIn(state)).trimEnd();
  if (defined === '') return EXIT.ok;
  // The definitions are printed as comments, so that the output remains usable as the configuration file.
  const lines = ['Definitions of the API:', ...defined.split('\n')];
  await session.out.lines(['', ...lines.map((line) => `# ${line}`)]);
  return EXIT.ok;
}

async function diff(session: Session, from: string, to: string): Promise<ExitCode> {
  const found = await choose(session, [from, to]);
  if (typeof found === 'number') return found;
  const [one, other] = found;
  if (one === undefined || other === undefined) return EXIT.refused;
  const { isSameText, revisions } = await comparable(session.recording, one, other);
  const [a, b] = revisions;
  const old = a.file.command;
  const now = b.file.command;
  const texts = [redactSecrets(old.source), redactSecrets(now.source)] as const;
  const defined = a.state && b.state && definitionsDifference(a.state, b.state);
  const ofApi = defined?.texts.some((text) => text !== '') === true ? defined.texts : null;
  const heads = [a, b].map(({ index }) => `definitions of the API at ${index}`);
  const text = [
    ...patchLines([headOf(a, session.clock), headOf(b, session.clock)], texts),
    ...(ofApi === null ? [] : patchLines(heads, ofApi)),
  ];
  if (isSameText === null) {
    await session.diagnostics.lines([
      'note: secrets are not compared, because the log no longer has both configurations',
    ]);
  } else if (isSameText) {
    await session.diagnostics.lines(['note: the files are identical']);
  } else if (texts[0] === texts[1]) {
    await session.diagnostics.lines(['note: the texts differ only in what is redacted']);
  }
  const changes = [...changesBetween(old, now), ...(defined?.sentences ?? [DEFINITIONS_UNKNOWN])];
  const moved = await movedAlerts(session.recording, a, b);
  await session.out.lines([
    ...text,
    ...changes.map((change) => `# ${change}`),
    ...moved.map((sentence) => `# ${sentence}`),
  ]);
  return EXIT.ok;
}

/** The time limit for a diff. Comparing two files of 4 MB with no line in common would take minutes. */
const DIFF_MS_MAX = 5_000;

function patchLines(
  [oldName = '', newName = '']: readonly string[],
  [old, now]: readonly [string, string],
): readonly string[] {
  const options = { context: 3, timeout: DIFF_MS_MAX };
  const patch = createTwoFilesPatch(oldName, newName, old, now, '', '', options);
  return patch?.trimEnd().split('\n').slice(1) ?? ['the files differ too much to be compared'];
}

function headOf({ at, by, file, index, isReload }: Revision, { zone }: Clock): string {
  const who = by === '' ? '' : ` by ${by}`;
  const what = isReload ? 'applied' : 'definitions changed';
  return `config:${file.number} ${file.command.origin}, ${what} at ${index} (${timeTextIn(at, zone)})${who}`;
}

/**
 * Returns the configuration that each of `names` refers to, in the same order. On failure, prints an error and returns
 * an exit code.
 */
async function choose(
  session: Session,
  names: readonly string[],
): Promise<readonly Revision[] | ExitCode> {
  const { read, recording, diagnostics } = session;
  const wanted: RequestedChange[] = [];
  for (const name of names) {
    const point = await wantedBy(name, session);
    if (!point.ok) return diagnostics.fail(EXIT.usage, sentenceOf(point));
    wanted.push(point.value);
  }
  const found = new Map<number, Revision>();
  let [previous, latest]: (Revision | undefined)[] = [];
  for await (const configuration of revisionsOf(recording, read)) {
    [previous, latest] = [latest, configuration];
    for (const [i, want] of wanted.entries()) {
      if (isInForce(want, configuration)) found.set(i, configuration);
    }
  }
  const chosen = names.map((name, i) =>
    name === 'latest' ? latest : name === 'previous' ? previous : found.get(i),
  );
  const missing = names.find((_, i) => chosen[i] === undefined);
  if (missing === undefined)
    return chosen.flatMap((each) =>
      each ? { ...each, at: recording.clock.wallTimeOf(each.at) } : [],
    );
  const last = latest === undefined ? 'none' : `config:1 to config:${latest.file.number}`;
  return diagnostics.fail(
    EXIT.refused,
    `no configuration is known for ${missing}; there are ${last}`,
  );
}

type RequestedChange = Point | { readonly kind: 'number'; readonly number: number };

async function wantedBy(
  name: string,
  { clock, recording }: Session,
): Promise<Parsed<RequestedChange>> {
  // No configuration has the number 0. `choose` resolves these two names itself, from the end of the log.
  if (name === 'latest' || name === 'previous') return good({ kind: 'number', number: 0 });
  const parsed = parsePoint(name, clock);
  if (!parsed.ok) return bad(parsed.message, `${parsed.hint}, latest or previous`);
  const { value } = parsed;
  return value.kind === 'config'
    ? good({ kind: 'number', number: value.number })
    : pointIn(recording, value);
}

/**
 * Returns whether a revision is a candidate for `want`. Revisions are tested in log order, and the last candidate is
 * chosen.
 */
function isInForce(want: RequestedChange, { at, file, index, isReload }: Revision): boolean {
  if (want.kind === 'number') return isReload && want.number === file.number;
  return want.kind === 'index' ? index <= want.index : at <= want.at;
}

/**
 * Returns a sentence for each integration that gains or loses alerts between revisions `a` and `b`. Only the alerts
 * that were firing when the later revision was applied are considered.
 */
async function movedAlerts(
  recording: Recording,
  a: Revision,
  b: Revision,
): Promise<readonly string[]> {
  const later = a.index > b.index ? a : b;
  if (later.index <= 1) return [];
  const point = { kind: 'index', index: later.index - 1 } as const;
  const reader = new HistoryReader(recording, {
    range: { from: point, to: point },
    tables: ['alerts'],
    sections: new Set(),
    alertFilter: null,
    onProgress: () => undefined,
  });
  await reader.read(() => undefined);
  if (reader.state === null) return ['which alerts fired then is not known: entries are missing'];
  const configs = [a, b].map(({ file, state }) => (state?.config ?? file).command.config);
  const lost = new Map<string, number>();
  const gained = new Map<string, number>();
  const count = (counts: Map<string, number>, key: string): void =>
    void counts.set(key, (counts.get(key) ?? 0) + 1);
  for (const [, alert] of entries(reader.state.alerts)) {
    if (!isFiring(alert, reader.lastRead.at)) continue;
    const [old, now] = configs.map((config) => new Set(integrationsFor(config, alert)));
    for (const key of old ?? []) if (now?.has(key) !== true) count(lost, key);
    for (const key of now ?? []) if (old?.has(key) !== true) count(gained, key);
  }
  const said = (counts: Map<string, number>, what: string): readonly string[] =>
    Array.from(counts, ([key, alerts]) => `${key} ${what} ${alerts} of the alerts that fired then`);
  return [...said(lost, 'no longer gets'), ...said(gained, 'now gets')];
}

/**
 * Returns the keys of the integrations that `config` routes an alert to. An alert of a check is routed by the labels
 * that `config` would give it, and goes nowhere if `config` lacks the check.
 */
function integrationsFor(config: Config, alert: Alert): readonly string[] {
  const labels = labelsUnder(config, alert);
  if (labels === null) return [];
  const routing = routingOf(config);
  return routesOf(routing, labels, alert.origin).flatMap(({ route: { receiver } }) =>
    (routing.receivers.get(receiver)?.integrations ?? []).map((each) =>
      integrationKey(receiver, each),
    ),
  );
}

function labelsUnder(config: Config, { labels, origin }: Alert): Labels | null {
  if (origin === null || (origin.kind ?? 'expression') !== 'expression') return labels;
  const all = namesakesOf(config, labels).map((each) => each.labels);
  const severity = labelValue(labels, 'severity');
  // Several checks may share a name. Prefer the check with the same labels, then the check with the same severity.
  return (
    all.find((each) => sameLabels(each, labels)) ??
    all.find((each) => labelValue(each, 'severity') === severity) ??
    all[0] ??
    null
  );
}
