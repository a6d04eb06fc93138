/** Replays a data directory, and describes each entry without names, so that a redacted export can be compared with its original. */

import { ADMIN_ACTIONS } from '../../../../src/commands/cluster/admin.ts';
import { CHANNEL_TYPES } from '../../../../src/commands/config/channel-traits.ts';
import type { Flush } from '../../../../src/commands/notifications/decisions.ts';
import { localTimeIn } from '../../../../src/io/base/lib/time/zone.ts';
import { isLeftOut } from '../../../../src/io/replay/export/redact/commands.ts';
import { Fold, type Folded } from '../../../../src/io/replay/recording/fold.ts';
import { openRecording, recordedState } from '../../../../src/io/replay/recording/recording.ts';
import { PageHashes } from '../../../../src/io/storage/snapshots/root.ts';
import { decide } from '../../../../src/projections/decisions/decide.ts';
import { recipientOf } from '../../../../src/projections/fold/alerting/on-call/directory.ts';
import { configOf } from '../../../../src/projections/fold/state/match/routing.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { addToList } from '../../../../src/projections/fold/state/store/collections.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import type { Transition } from '../../../../src/projections/fold/state/transitions.ts';

interface Replayed {
  readonly entries: readonly object[];
  /** For each alert and each integration, what happened to it. So the comparison notices if two of them have swapped an event. */
  readonly stories: readonly string[];
  /** The first state, the last state and all entries, decoded. Files may be compressed, so their bytes are not enough. */
  readonly texts: readonly string[];
}

export async function replayOf(directory: string, from: number): Promise<Replayed> {
  const opened = await openRecording(directory);
  if (!opened.ok) throw new Error(opened.message);
  const { recording } = opened;
  const fold = new Fold();
  const snapshot = recording.manifests.find(({ index }) => index < from);
  if (snapshot !== undefined) {
    const state = await recordedState(recording, snapshot, new PageHashes());
    if (typeof state === 'string') throw new Error(state);
    fold.resumeFrom(snapshot.index, state);
  }
  const entries = [] as object[];
  const texts = [JSON.stringify(fold.state)];
  const stories = new Map<string, string[]>();
  for await (const item of recording.read({ from: fold.nextIndex })) {
    const folded = item.kind === 'entry' ? fold.entry(item.entry) : null;
    if (folded === null || folded.index < from) continue;
    texts.push(JSON.stringify(folded.batch));
    entries.push(described(folded));
    for (const each of folded.transitions) {
      const at = `${folded.index} ${each.kind}`;
      if (each.kind === 'notification')
        addToList(stories, each.row.integration, `${at} ${each.row.status}`);
      else if ('fingerprint' in each) addToList(stories, each.fingerprint, at);
    }
  }
  await recording.close();
  const told = Array.from(stories.values(), (events) => events.sort().join()).sort();
  return { entries, stories: told, texts: [...texts, JSON.stringify(fold.state)] };
}

function described(folded: Folded): object {
  const effects = folded.transitions.flatMap(effectOf).sort();
  return { index: folded.index, effects, decidedAgain: decidedAgain(folded) };
}

/** The fields of transitions whose strings Tocsin chooses from a fixed set. */
const WORDS = new Set(['kind', 'cause', 'reason', 'status', 'change', 'effect', 'command']);
/**
 * The fields that a redacted export leaves out or writes anew. `wakeAt` may differ too, because the jitter of a retry
 * depends on the id of its notification.
 */
const LEFT_OUT = new Set(['annotations', 'config', 'receipt', 'isReplaced', 'outputEnd', 'wakeAt']);

/** Returns the numbers, flags and fixed words of a transition, or nothing if the export leaves out its subject. */
function effectOf(transition: Transition): readonly string[] {
  const { kind } = transition;
  if (kind === 'poll' || kind === 'connection') return [];
  if (kind === 'definition' && ['teams', 'monitors'].includes(transition.of)) return [];
  if (kind === 'admin' && !ADMIN_ACTIONS.some((each) => each === transition.action)) return [];
  if (kind === 'ignored' && isLeftOut(transition.command)) return [];
  if (kind === 'intakeRefusal') return [kind];
  return [withoutNames(transition, '')];
}

function withoutNames(value: unknown, field: string): string {
  if (typeof value === 'string') return WORDS.has(field) ? value : '_';
  if (typeof value !== 'object' || value === null) return String(value);
  const parts = Array.isArray(value)
    ? value.map((item) => withoutNames(item, field))
    : Object.entries(value)
        .filter(([name, item]) => item !== undefined && !LEFT_OUT.has(name))
        .map(([name, item]) => `${name}: ${withoutNames(item, name)}`);
  return `(${parts.sort().join(', ')})`;
}

/**
 * For each recorded decision of an entry, says whether the state before the entry leads to that decision again. The fold
 * takes decisions from the log, so only this comparison shows that the state and the configuration fit them.
 */
function decidedAgain({ batch, before }: Folded): readonly boolean[] {
  const recorded = batch.commands.filter((command) => command.kind === 'flush');
  if (recorded.length === 0 || before === null) return [];
  const options = { localTimeIn, integrationTypes: new Set(CHANNEL_TYPES), groupsMax: 1_000 };
  const decided = runToCompletion(decide(before, batch.at, options));
  const contents = new Set(decided.map((flush) => contentOf(flush, before)));
  return recorded.map((flush) => contents.has(contentOf(flush, before)));
}

/** Leaves out receivers with a digest: groups that tick together use up its limit in the order of their names. */
function contentOf({ firing, group, resolved, tick, verdicts }: Flush, state: State): string {
  const { config } = configOf(state).command;
  const sent = verdicts
    .filter(({ integration }) => recipientOf(config, integration)?.receiver.digest === undefined)
    .map(({ integration, notify, reason }) => `${integration} ${notify} ${reason}`);
  return JSON.stringify([group, tick, firing.toSorted(), resolved.toSorted(), sent.sort()]);
}
