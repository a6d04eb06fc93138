/**
 * Lists the reloads and the API's changes of definitions in a recorded log, in order, each with the definitions after
 * it.
 *
 * Only these commands are folded, so this costs little more than reading the log. A rejected change is not listed,
 * unless missing entries make it impossible to tell that it was rejected.
 */

import { Projection } from '#fold/projection.ts';
import { FOLD_RULES } from '#state/fold-rules.ts';
import { INITIAL_STATE } from '#state/initial.ts';
import type { KeptState, State } from '#state/state.ts';
import {
  byOf,
  configuringIn,
  type Configuring,
  type ConfigurationsRead,
  type RecordedConfiguration,
} from '../recording/configurations.ts';
import type { WithDefinitions } from '../recording/definitions.ts';
import type { Recording } from '../recording/recording.ts';
import {
  eventsOf,
  recordedEvents,
  type EventOf,
  type TimelineEvent,
} from '../timeline/timeline-event.ts';

export interface Revision {
  /** The configuration file in force. If `isReload` is true, this entry applied it. */
  readonly file: RecordedConfiguration;
  readonly isReload: boolean;
  readonly index: number;
  readonly at: number;
  readonly by: string;
  readonly events: readonly EventOf<'definition'>[];
  /** The definitions after the change; null if they are unknown because entries are missing. */
  readonly state: WithDefinitions | null;
}

export async function* revisionsInLog(
  recording: Recording,
  read: ConfigurationsRead,
): AsyncGenerator<Revision, void, undefined> {
  const fold = new DefinitionsFold();
  let file: RecordedConfiguration | null = null;
  for await (const item of configuringIn(recording, read)) {
    if (item.kind === 'gap') {
      fold.resumeFrom(item.state);
      file = item.lost ?? file;
      if (item.lost !== null) yield reloadOf(item.lost, [], fold.stateAt(item.lost.index));
      const last = item.state?.config?.command.config.defined;
      if (file === null || last === undefined || last.index > item.to) continue;
      if (last.index < item.from || last.index < file.index) continue;
      const { at, index } = last;
      yield { file, isReload: false, index, at, by: '', events: [], state: fold.stateAt(index) };
      continue;
    }
    const { at, command, index } = item;
    const events = fold.take(item).filter((event) => event.what === 'definition');
    const state = fold.stateAt(index);
    if (item.configuration !== null) {
      file = item.configuration;
      yield reloadOf(file, events, state);
    } else if (file !== null && events.length > 0) {
      yield { file, isReload: false, index, at, by: byOf(command.actor), events, state };
    }
  }
}

function reloadOf(
  file: RecordedConfiguration,
  events: Revision['events'],
  state: Revision['state'],
): Revision {
  return { file, isReload: true, index: file.index, at: file.at, by: file.by, events, state };
}

type Entry = Configuring & { readonly kind: 'command' };

const EMPTY: KeptState = { ...INITIAL_STATE, reducers: { version: FOLD_RULES.definitions.since } };

class DefinitionsFold {
  #projection: Projection | null = new Projection(EMPTY);
  /**
   * The index of the last change that the projection's state includes. After a snapshot is loaded, this may be ahead of
   * the entry being read.
   */
  #index = 0;
  /** The last reload, if it has not been folded yet. Folding a file is put off until a definition needs it. */
  #waiting: Entry | null = null;
  #hasDefinitions = false;

  /** Continues after missing entries. `state` is the state in the next snapshot, or null if no snapshot follows. */
  resumeFrom(state: State | null): void {
    this.#waiting = null;
    this.#projection = null;
    if (state === null) return;
    const { config, definitions, facts } = state;
    const defined = config?.command.config.defined;
    this.#projection = new Projection({ ...EMPTY, config, definitions, facts });
    this.#index = Math.max(config?.index ?? 0, defined?.index ?? 0);
    this.#hasDefinitions ||= defined !== undefined;
  }

  stateAt(index: number): WithDefinitions | null {
    if (!this.#hasDefinitions) return EMPTY;
    return index < this.#index ? null : (this.#projection?.state ?? null);
  }

  take(entry: Entry): readonly TimelineEvent[] {
    const { at, command, index } = entry;
    const projection = this.#projection;
    const batch = { at, commands: [command] };
    this.#hasDefinitions ||= command.kind === 'define';
    if (projection === null || index <= this.#index) return recordedEvents(index, 0, batch);
    if (!this.#hasDefinitions) {
      this.#waiting = entry;
      return [];
    }
    const waiting = this.#waiting;
    this.#waiting = null;
    if (waiting !== null)
      projection.apply(waiting.index, { at: waiting.at, commands: [waiting.command] });
    const before = projection.state;
    const transitions = projection.apply(index, batch).filter(({ kind }) => kind === 'definition');
    const states = { term: 0, before, after: projection.state };
    return transitions.flatMap((transition) => eventsOf(transition, { index, at }, states));
  }
}
