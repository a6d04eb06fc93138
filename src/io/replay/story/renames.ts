/**
 * Follows the renames of receivers during the history of one alert. Each line keeps the name that was valid at its
 * time, while `--why-not` matches lines by the latest name.
 */

import { integrationKey, type Config } from '#commands/config/config.ts';
import { newKey, newName, NOTHING_CHANGED, type Pairing } from '#fold/alerting/reload/pairing.ts';
import { integrationName, receiverOf } from '#service/queries/wording/names.ts';
import { integrationsOf, routingOf } from '#state/match/routing.ts';
import type { AlertingState } from '#state/state.ts';
import type { Annex } from '../journal/annexes.ts';
import type { HistoryEntry } from '../reader/question.ts';
import type { EscalationTrail } from './escalation-trail.ts';
import type { Progress } from './progress.ts';
import type { Line, LineContent } from './story-lines.ts';

/** The renames of one reload or changed definition. */
export interface Renaming {
  readonly index: number;
  readonly before: Config;
  readonly after: Config;
  readonly pairing: Pairing;
}

/** Returns the renames in the annex of an event of `entry`, or null if there are none. */
export function renamingOf(entry: HistoryEntry | null, annex: Annex | undefined): Renaming | null {
  const [before, after] = [entry?.before, entry?.after].map(
    (each) => each?.state.config?.command.config,
  );
  if (entry === null || annex?.renames === undefined || before === undefined || after === undefined)
    return null;
  const { integrations, receivers, schedules } = annex.renames;
  const pairing = {
    ...NOTHING_CHANGED,
    integrations: new Map(integrations),
    receivers: new Map(receivers),
    schedules: new Map(schedules),
  };
  return { index: entry.index, before, after, pairing };
}

export class Renames {
  readonly #changes: Renaming[] = [];
  #config: Config | undefined;
  #justRenamed = NOTHING_CHANGED.receivers;

  constructor(state: AlertingState | null) {
    this.#config = state?.config?.command.config;
  }

  /**
   * Applies the renames of a new configuration or definition to `progress` and `trail`. `state` is the state after the
   * change. Returns a line about the renames, or null if no receiver of this alert was renamed.
   */
  take(
    renaming: Renaming | null,
    state: AlertingState | null,
    progress: Map<string, Progress>,
    trail: EscalationTrail,
  ): LineContent | null {
    [this.#config, this.#justRenamed] = [state?.config?.command.config, NOTHING_CHANGED.receivers];
    if (renaming === null) return null;
    const { pairing } = renaming;
    this.#changes.push(renaming);
    this.#justRenamed = pairing.receivers;
    trail.renamed(pairing);
    const former = [...progress];
    progress.clear();
    for (const [formerKey, each] of former) {
      const key = newKey(pairing, formerKey);
      if (key === null) continue;
      const receiver = integrationName(key, state);
      progress.set(key, receiver === each.receiver ? each : { ...each, receiver, open: null });
    }
    const texts = [...new Set(former.map(([key]) => receiverOf(key)))]
      .filter((name) => pairing.receivers.has(name))
      .map((name) => `${name} is now named ${newName(pairing.receivers, name)}`);
    return texts.length === 0 ? null : { what: 'config', text: texts.join(', ') };
  }

  /** Returns `names` with the renames that the last call of {@link take} found. */
  receiversAfter(names: readonly string[]): readonly string[] {
    return names.map((each) => newName(this.#justRenamed, each));
  }

  /** Returns the lines with each receiver replaced by its latest name. */
  withLastNames(lines: readonly Line[]): readonly Line[] {
    if (this.#changes.length === 0) return lines;
    return lines.map((line) => ({ ...line, receiver: this.#lastName(line.receiver, line.index) }));
  }

  /** Returns the latest name of the receiver or integration that a query names. The query may use a former name. */
  asked(name: string): string {
    const isIn = (config: Config | undefined): boolean =>
      config !== undefined &&
      [name, receiverOf(name)].some((each) => routingOf(config).receivers.has(each));
    const change = isIn(this.#config)
      ? undefined
      : this.#changes.findLast(({ before }) => isIn(before));
    return change === undefined ? name : this.#lastKey(name, change.index - 1);
  }

  /** Looks up the latest name `name` in `times`, whose keys are the names from the start of the history. */
  timeOf(times: ReadonlyMap<string, number>, name: string): number | undefined {
    return [...times].find(([each]) => this.#lastKey(each, 0) === name)?.[1];
  }

  /**
   * Returns the latest name of the receiver or integration that was called `name` at log index `index`. Returns an
   * empty string if its key now belongs to another integration.
   */
  #lastKey(name: string, index: number): string {
    let key = name;
    for (const { after, index: changedAt, pairing } of this.#changes) {
      if (changedAt <= index) continue;
      const receiver = receiverOf(key);
      const isTaken = integrationsOf(routingOf(after), receiver).some(
        (each) => integrationKey(receiver, each) === key,
      );
      key = pairing.receivers.get(key) ?? newKey(pairing, key) ?? (isTaken ? '' : key);
    }
    return key;
  }

  /**
   * Like `#lastKey`, for the names in lines. A line uses the receiver's name for the only integration of a receiver.
   */
  #lastName(name: string, index: number): string {
    const first = this.#changes.find((each) => each.index > index);
    if (first === undefined || name === '') return name;
    const [only] = integrationsOf(routingOf(first.before), name);
    const key = this.#lastKey(only === undefined ? name : integrationKey(name, only), index);
    const { after } = this.#changes.at(-1) ?? first;
    const receiver = receiverOf(key);
    const [last, ...others] = integrationsOf(routingOf(after), receiver);
    const isOnly = last !== undefined && others.length === 0;
    return isOnly && integrationKey(receiver, last) === key ? receiver : key;
  }
}
