/**
 * `tocsin message DATA-DIR NOTIFICATION` shows the text that a receiver got, by rendering it again from the recorded
 * log.
 *
 * Nothing is sent, and no secret is shown. The exit code is 0 only if the text could be rendered.
 */

import { Command, InvalidArgumentError } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { RenderedMessage } from '#base/ports/notifier.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { recordedMessage } from '#daemon/app/history/recorded-message.ts';
import { isWaitingForBundle } from '#fold/alerting/bundles/bundles.ts';
import { stateAt, whyUnknown, type StateAt } from '#replay/reader/state-at.ts';
import { entryUpTo } from '#replay/recording/range.ts';
import { recordedState, type Recording } from '#replay/recording/recording.ts';
import { Replay } from '#replay/timeline/run.ts';
import { contextText } from '#service/queries/wording/names.ts';
import type { Notification, State } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import { PageHashes } from '#storage/snapshots/root.ts';
import type { CommandIo, Terminals } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { outputOption } from '../shared/render-table.ts';
import { inRecording } from './recorded-range.ts';
import { withProgress } from './replay-progress.ts';
import { exitOf, worstOf } from './replay-summary.ts';

interface Flags {
  readonly output: 'text' | 'json';
}

export function messageCommand(io: CommandIo): Command {
  return new Command('message')
    .argument('<data-dir>', 'data directory of a node; it is only read, so the node may be running')
    .argument(
      '<notification>',
      'notification id, such as 45.0, or the index of a log entry about the notification',
      parseId,
    )
    .addOption(outputOption(['text', 'json']))
    .addHelpText('after', HELP)
    .action(async (directory: string, asked: Asked, { output }: Flags) => {
      const run = (recording: Recording): Promise<ExitCode> =>
        printMessages(
          withProgress(recording, io.stderr, { kind: 'index', index: asked.index }),
          asked,
          output,
          io,
        );
      io.finish(await inRecording(directory, io, run));
    });
}

const HELP = `
tocsin explain shows the index of a log entry as #47. The command renders the text again, from the
alerts, templates and configuration at the time when the notification was decided. Secrets are
hidden, and long texts are shortened. For a notification that a bundle carried, it shows the bundle.

Exit codes:
  0  success
  1  there is no such notification, or its text cannot be rendered
  2  invalid command line
  3  the state at that time is not known
  5  stored data is damaged

Examples:
  tocsin message /var/lib/tocsin 45.0
  tocsin message /var/lib/tocsin 47 -o json`;

/**
 * Matches a notification id such as `45.0`: the index of the deciding entry, and the notification's position in that
 * entry. Also matches a bare entry index.
 */
const ID = /^#?([1-9]\d{0,14})(\.\d{1,6})?$/;

function parseId(text: string): Asked {
  const [, index, position] = ID.exec(text) ?? [];
  if (index === undefined) {
    throw new InvalidArgumentError(
      'write the id of a notification, 45.0, or the index of an entry. For an alert, tocsin explain ALERT shows each index as #47.',
    );
  }
  return { index: Number(index), id: position === undefined ? null : index + position };
}

interface Asked {
  readonly index: number;
  /**
   * The notification id. Null selects all notifications that have a decision, an attempt or an outcome in the entry at
   * `index`.
   */
  readonly id: string | null;
}

async function printMessages(
  recording: Recording,
  { id, index }: Asked,
  format: Flags['output'],
  io: Terminals,
): Promise<ExitCode> {
  const ids = id === null ? await notificationsAt(recording, index) : [id];
  const exits: ExitCode[] = [];
  const shown = new Set<string>();
  for (const each of ids) exits.push(await printMessage(recording, each, format, io, shown));
  if (ids.length > 0) return worstOf(exits);
  return new Output(io.stderr).fail(
    EXIT.refused,
    `entry ${index} does not concern a notification (hint: ${HINT})`,
  );
}

const HINT = 'tocsin replay and tocsin explain show the entries that do';

async function notificationsAt(recording: Recording, index: number): Promise<readonly string[]> {
  const point = { kind: 'index', index } as const;
  const range = { from: point, to: point };
  const run = new Replay(recording, { range, alertFilter: null, onProgress: () => undefined });
  const ids = new Set<string>();
  for await (const event of run.events()) {
    const isAbout = event.what === 'notify' || event.what === 'attempt' || event.what === 'outcome';
    if (isAbout && event.notification !== null)
      ids.add(('bundle' in event ? event.bundle : undefined) ?? event.notification);
  }
  return [...ids];
}

/** Returns the bundle in which a waiting notification left, or undefined if it left alone or not at all. */
async function bundleOf(recording: Recording, id: string): Promise<string | undefined> {
  const range = { from: { kind: 'index', index: Number.parseInt(id, 10) }, to: null } as const;
  const run = new Replay(recording, { range, alertFilter: null, onProgress: () => undefined });
  for await (const event of run.events()) {
    const hasLeft = event.what === 'attempt' || event.what === 'replaced';
    if (hasLeft && event.notification === id) return event.bundle;
  }
  return undefined;
}

/** `shown` collects the bundles that have been printed, because many notifications share one bundle. */
async function printMessage(
  recording: Recording,
  id: string,
  format: Flags['output'],
  io: Terminals,
  shown: Set<string>,
): Promise<ExitCode> {
  const out = new Output(io.stdout);
  const diagnostics = new Output(io.stderr);
  const index = Number.parseInt(id, 10);
  const point = { kind: 'index', index } as const;
  const damages: string[] = [];
  const found: Found | null =
    (await stateAt(recording, point, { damages })) ?? (await snapshotWithPending(recording, id));
  // A log begins with Raft's own entries, which have no state. An index among those has no notification, and is not an
  // unknown part.
  const isBefore = recording.segments[0] === 1 && (await entryUpTo(recording, point)) === null;
  if (found === null && !isBefore) {
    await diagnostics.lines([
      ...damages.map((damage) => `damaged: ${damage}`),
      `error: the state at ${index} is not known: ${await whyUnknown(recording, point)}`,
    ]);
    return damages.length > 0 ? EXIT.corrupt : EXIT.unknown;
  }
  const isWaiting = found !== null && isWaitingForBundle(get(found.state.notifications, id));
  const bundle = isWaiting ? await bundleOf(recording, id) : undefined;
  if (bundle !== undefined)
    return shown.has(bundle)
      ? EXIT.ok
      : printMessage(recording, bundle, format, io, shown.add(bundle));
  const message = found === null ? null : await messageIn(found.state, id, recording);
  if (found === null || message === null) {
    return diagnostics.fail(EXIT.refused, `there is no notification ${id} (hint: ${HINT})`);
  }
  const { messages, problem } = message;
  const onCall = onCallText(get(found.state.notifications, id));
  if (format === 'json') {
    const document = {
      schema: 'tocsin.message/1',
      notification: id,
      at: timeText(recording.clock.wallTimeOf(found.at)),
    };
    await out.lines([
      JSON.stringify({ ...document, ...message, ...(onCall !== '' && { onCall }) }, null, 2),
    ]);
  } else {
    const about = onCall === '' ? '' : ` (${onCall})`;
    await out.lines(messages.flatMap((each) => messageLines(`${id} to ${each.to}${about}`, each)));
  }
  await diagnostics.lines((found.replay?.damages ?? []).map((damage) => `damaged: ${damage}`));
  if (problem !== null) await diagnostics.lines([`error: ${id} has no text: ${problem}`]);
  if (problem !== null) return EXIT.refused;
  return found.replay === undefined ? EXIT.ok : exitOf(found.replay);
}

/**
 * Returns the heading, the title and text as a person sees them, and then the raw request. A mail is readable as it is,
 * so it is printed only once.
 */
function messageLines(head: string, { readable, text }: RenderedMessage): readonly string[] {
  if (text.startsWith('Subject: ')) return [head, text];
  const parts = [readable.title, readable.text].filter((part) => part !== '');
  return [head, ...parts.flatMap((part) => [part, '']), 'Request:', text];
}

/**
 * Describes the on-call context of an escalation step, a fallback or a digest: who received it, and who had
 * acknowledged by then. Returns '' for other notifications.
 */
function onCallText(row: Notification | undefined): string {
  if (row?.onCall === undefined) return '';
  const { acknowledged = [], escalation } = row.onCall;
  const authors = [...new Set(acknowledged.map(([, author]) => author))].join(', ');
  return [
    row.receiver,
    escalation === undefined ? '' : `escalation ${escalation}`,
    contextText(row.onCall),
    authors === '' ? '' : `acknowledged by ${authors}`,
  ]
    .filter((part) => part !== '')
    .join('; ');
}

/**
 * Finds a state to render a notification from, when the state at its decision is no longer known. The next snapshot
 * serves if the notification is still pending in it and its configuration has not changed; otherwise returns null. The
 * returned time is the time of the decision.
 */
async function snapshotWithPending(recording: Recording, id: string): Promise<Found | null> {
  const decidedIndex = Number.parseInt(id, 10);
  const next = recording.manifests.find(({ index }) => index >= decidedIndex);
  const state = next === undefined ? null : await recordedState(recording, next, new PageHashes());
  if (state === null || typeof state === 'string') return null;
  const row = get(state.notifications, id);
  const isOwed = row?.status === 'owed' || row?.status === 'trying';
  const isSameConfig = state.config !== null && state.config.index <= decidedIndex;
  if (!isOwed || !isSameConfig) return null;
  const { version = 0 } =
    get(state.definitions, definitionKey('receivers', row.receiver)) ??
    get(state.definitions, definitionKey('people', row.receiver)) ??
    {};
  return version <= decidedIndex ? { state, at: row.decidedAt } : null;
}

type Found = Pick<StateAt, 'state' | 'at'> & Partial<Pick<StateAt, 'replay'>>;

function messageIn(
  state: State,
  id: string,
  { clusterId }: Recording,
): ReturnType<typeof recordedMessage> {
  const options = { id, clusterId: clusterId ?? '', externalUrl: addressIn(state) };
  return recordedMessage(state, options);
}

/** Returns the HTTP address of a member. Messages link to such an address if the configuration has no external URL. */
function addressIn(state: State): string {
  for (const [, { http }] of entries(state.members)) if (http !== '') return `http://${http}`;
  return '';
}
