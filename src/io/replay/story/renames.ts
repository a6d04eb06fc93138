/** The renames in the history of one alert. Its lines keep the names of their time, and `--why-not` reads them by the last names. */

import { integrationKey, type Config } from '../../../commands/config.ts';
import { integrationsOf, routingOf } from '../../../projections/match/routing.ts';
import {
  newKey,
  newName,
  NOTHING_CHANGED,
  type Pairing,
} from '../../../projections/reload/pairing.ts';
import { pairingSince } from '../../../projections/reload/renames.ts';
import type { State } from '../../../projections/state.ts';
import { finished } from '../../../projections/store/steps.ts';
import type { EscalationTrail } from './escalation-trail.ts';
import { integrationName, receiverOf } from './names.ts';
import type { Progress } from './progress.ts';
import type { Line, LineContent } from './story-lines.ts';

interface Change {
  readonly before: Config;
  readonly after: Config;
  readonly pairing: Pairing;
}

/** By the new configuration: all histories of a query see the same change. */
const CHANGES = new WeakMap<Config, Change>();

export class Renames {
  readonly #changes: (Change & { readonly index: number })[] = [];
  #config: Config | undefined;
  #justRenamed = NOTHING_CHANGED.receivers;

  constructor(state: State | null) {
    this.#config = state?.config?.command.config;
  }

  /** Called with the state after a configuration or a definition. Gives `progress` and `trail` the new names. */
  take(
    index: number,
    state: State | null,
    progress: Map<string, Progress>,
    trail: EscalationTrail,
  ): LineContent | null {
    const [before, after] = [this.#config, state?.config?.command.config];
    [this.#config, this.#justRenamed] = [after, NOTHING_CHANGED.receivers];
    if (state === null || before === undefined || after === undefined || before === after)
      return null;
    let change = CHANGES.get(after);
    if (change?.before !== before)
      change = { before, after, pairing: finished(pairingSince(state, before)) };
    CHANGES.set(after, change);
    const { pairing } = change;
    if (pairing.integrations.size + pairing.receivers.size + pairing.schedules.size === 0)
      return null;
    this.#changes.push({ ...change, index });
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

  /** The names of receivers after the last call of {@link take}. */
  receiversAfter(names: readonly string[]): readonly string[] {
    return names.map((each) => newName(this.#justRenamed, each));
  }

  /** The lines with the last name of each integration. */
  withLastNames(lines: readonly Line[]): readonly Line[] {
    if (this.#changes.length === 0) return lines;
    return lines.map((line) => ({ ...line, receiver: this.#lastName(line.receiver, line.index) }));
  }

  /** The last name of a receiver or an integration that a query names. The query may use a former name. */
  asked(name: string): string {
    const isIn = (config: Config | undefined): boolean =>
      config !== undefined &&
      [name, receiverOf(name)].some((each) => routingOf(config).receivers.has(each));
    const change = isIn(this.#config)
      ? undefined
      : this.#changes.findLast(({ before }) => isIn(before));
    return change === undefined ? name : this.#lastKey(name, change.index - 1);
  }

  /** The time in `times`, which has the names of the beginning, for a last name. */
  timeOf(times: ReadonlyMap<string, number>, name: string): number | undefined {
    return [...times].find(([each]) => this.#lastKey(each, 0) === name)?.[1];
  }

  /** The last name of a receiver, or the last key of an integration, as it was named at `index`. Empty if another integration has its key. */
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

  /** A line names the only integration of a receiver by the name of that receiver. */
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
