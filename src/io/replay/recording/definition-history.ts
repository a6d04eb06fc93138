/**
 * The reloads and the changes of the API in a recorded log, in order, each with the definitions after it.
 *
 * Promise: only these commands are folded, so it costs little more than to read the log. A change that was refused is
 * not listed, unless missing entries hide whether it was.
 */

import { INITIAL_STATE } from '../../../projections/initial.ts';
import { Projection } from '../../../projections/projection.ts';
import { RULES } from '../../../projections/rules.ts';
import type { State } from '../../../projections/state.ts';
import {
  eventsOf,
  recordedEvents,
  type EventOf,
  type TimelineEvent,
} from '../timeline/timeline-event.ts';
import {
  byOf,
  configuringIn,
  type Configuring,
  type ConfigurationsRead,
  type RecordedConfiguration,
} from './configurations.ts';
import type { WithDefinitions } from './definitions.ts';
import type { Recording } from './recording.ts';

export interface Revision {
  /** The file in force. It was applied by this entry if `isReload`. */
  readonly file: RecordedConfiguration;
  readonly isReload: boolean;
  readonly index: number;
  readonly at: number;
  readonly by: string;
  readonly events: readonly EventOf<'definition'>[];
  /** Null where missing entries hide the definitions. */
  readonly state: WithDefinitions | null;
}

export async function* revisionsOf(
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

const EMPTY: State = { ...INITIAL_STATE, reducers: { version: RULES.definitions.since } };

class DefinitionsFold {
  #projection: Projection | null = new Projection(EMPTY);
  /** The entry after which the projection's state holds; a snapshot may lie ahead of the log. */
  #index = 0;
  /** A file is folded only when a definition needs it. */
  #waiting: Entry | null = null;
  #hasDefinitions = false;

  /** Null where no snapshot follows the missing entries. */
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
    const [projection, batch] = [this.#projection, { at, commands: [command] }];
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
    const facts = projection.apply(index, batch).filter(({ kind }) => kind === 'definition');
    const states = { term: 0, before, after: projection.state };
    return facts.flatMap((fact) => eventsOf(fact, { index, at }, states));
  }
}
