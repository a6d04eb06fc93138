/**
 * Simulates users who put and delete definitions through any member, even a member that lags. When the faults end, the
 * users delete their checks.
 *
 * A law is broken if:
 * - a change overwrites a version other than the version that it names;
 * - the answer to a change differs from what the fold did;
 * - a definition is lost;
 * - the resolution of a deleted check's alert is not notified.
 */

import type { Command } from '../../../src/commands/command.ts';
import type { Config } from '../../../src/commands/config/config.ts';
import {
  definitionKey,
  type Define,
  type DefinitionChange,
  type DefinitionKind,
  type Model,
  type WrittenRoute,
} from '../../../src/commands/config/definitions.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import { wasDefined } from '../../../src/projections/fold/admin/definitions/define.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { LawBroken } from './checker.ts';
import type { SimulatedCluster } from './cluster.ts';

const PAUSE_MS_MAX = 2_000;
const CHECKS = ['Own1', 'Own2', 'Own3'];
/** These receivers have `resolvesAlways`, so they must be notified of every resolution. */
const RECEIVERS = ['own-a', 'own-b'];

interface EditorsModules {
  readonly cluster: SimulatedCluster;
  readonly count: (condition: string) => void;
}

export class Editors {
  readonly #config: Config;
  readonly #modules: EditorsModules;
  readonly #random: SeededRandom;
  /** The current version of each definition according to the log, by key. */
  readonly #versions = new Map<string, number>();
  /** The ids of the requests that took effect. */
  readonly #effective = new Set<string>();
  #requests = 0;
  #wrongAnswer: string | null = null;

  constructor(config: Config, seed: number, modules: EditorsModules) {
    this.#config = config;
    this.#modules = modules;
    this.#random = new SeededRandom(seed ^ 0xdef);
  }

  act(faultyMs: number): void {
    const { cluster } = this.#modules;
    const node = this.#pick(cluster.living())?.process?.node;
    const state = node?.view().state;
    if (node !== undefined && state !== undefined && state.config !== null) {
      const isOver = cluster.time.nowMs > faultyMs;
      for (const command of isOver ? this.#deletions(state) : this.#commands(state)) {
        void node.propose([command]).then((result) => {
          const view = node.view();
          if (!result.ok || command.kind !== 'define' || view.index < result.index) return;
          if (wasDefined(view.state, command) !== this.#effective.has(command.request))
            this.#wrongAnswer ??= command.request;
        });
      }
    }
    cluster.time.after(1 + this.#random.next() * PAUSE_MS_MAX, () => this.act(faultyMs));
  }

  #commands(state: State): readonly Command[] {
    const name = this.#pick(CHECKS) ?? '';
    const missing = RECEIVERS.filter((each) => versionOf(state, 'receivers', each) === 0);
    const put = (): Define =>
      this.#define(...missing.map((each) => this.#receiver(state, each)), this.#check(state, name));
    const config = this.#config;
    const choices: readonly (() => readonly Command[])[] = [
      ...Array.from({ length: 4 }, () => () => [put()]),
      // Two users edit the same version at the same time.
      () => [put(), put()],
      () => [this.#define(change(state, 'checks', name, null))],
      () => [this.#define(this.#receiver(state, this.#pick(RECEIVERS) ?? ''))],
      () => [{ kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null, config }],
    ];
    return this.#pick(choices)?.() ?? [];
  }

  #deletions(state: State): readonly Command[] {
    return CHECKS.filter((name) => versionOf(state, 'checks', name) > 0).map((name) =>
      this.#define(change(state, 'checks', name, null)),
    );
  }

  #define(...changes: readonly DefinitionChange[]): Define {
    return { kind: 'define', request: `define-${++this.#requests}`, readWith: null, changes };
  }

  #receiver(state: State, name: string): DefinitionChange {
    const integrations = this.#config.receivers[0]?.integrations ?? [];
    return change(state, 'receivers', name, {
      receivers: { name, integrations, resolvesAlways: true },
    });
  }

  #check(state: State, name: string): DefinitionChange {
    const high = this.#pick([10, 90]) ?? 0;
    const check = {
      name,
      series: this.#pick(['servers.*.cpu', 'servers.{0,1}.cpu']) ?? '',
      condition: { kind: 'above', low: 0, recoverLow: 0, high, recoverHigh: high, missingMs: 0 },
      forMs: this.#pick([0, 2_000]) ?? 0,
      labels: labelsFrom([['alertname', name]]),
      annotations: [],
    } as const;
    const route = {
      matchers: [],
      muteIntervals: [],
      activeIntervals: [],
      labels: [],
      routes: [],
      continue: false,
      receiver: this.#pick(RECEIVERS) ?? '',
      groupBy: this.#pick([['...'], ['alertname']]) ?? [],
    };
    return change(
      state,
      'checks',
      name,
      { checks: check },
      this.#random.next() < 0.8 ? [route] : [],
    );
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random.next() * items.length)];
  }

  /** Called once for each entry, when the first node folds it. */
  applied({ batch, index }: AppliedEntry, state: State | undefined): void {
    const { count } = this.#modules;
    for (const command of batch.commands) {
      if (command.kind !== 'define' || state === undefined) continue;
      if (!wasDefined(state, command)) {
        count('definition refused');
        continue;
      }
      this.#effective.add(command.request);
      for (const { definition, expected, kind, name } of command.changes) {
        const key = definitionKey(kind, name);
        const version = this.#versions.get(key) ?? 0;
        if (expected !== version) {
          const facts = `${key} had ${version}, and entry ${index} names ${expected}`;
          throw new LawBroken('a change replaces only the version that it names', facts);
        }
        this.#versions.set(key, definition === null ? 0 : index);
        count(
          `definition ${definition === null ? 'deleted' : version === 0 ? 'created' : 'changed'}`,
        );
      }
    }
  }

  /** Returns the first law that does not hold yet, or null if all hold. */
  unsettled(): LawBroken | null {
    const { cluster } = this.#modules;
    if (this.#wrongAnswer !== null)
      return new LawBroken(
        'the sender of a change learns whether it took effect',
        this.#wrongAnswer,
      );
    const state = cluster.living()[0]?.process?.node.view().state;
    for (const [key, version] of this.#versions) {
      if (state !== undefined && (get(state.definitions, key)?.version ?? 0) !== version)
        return new LawBroken('a definition has the version of its last change', key);
    }
    const open = new Set<string>();
    for (const { accepted, firing, integration, resolved } of cluster.receivers.notifications) {
      if (!accepted || !RECEIVERS.some((name) => integration.startsWith(`${name}/`))) continue;
      for (const alert of firing) open.add(`${alert} at ${integration}`);
      for (const alert of resolved) open.delete(`${alert} at ${integration}`);
    }
    return open.size === 0
      ? null
      : new LawBroken('the ends of a deleted check are told', [...open].join(', '));
  }
}

export function versionOf({ definitions }: State, kind: DefinitionKind, name: string): number {
  return get(definitions, definitionKey(kind, name))?.version ?? 0;
}

/** Returns a change that expects the definition's version in `state`. A null `model` deletes the definition. */
export function change(
  state: State,
  kind: DefinitionKind,
  name: string,
  model: Model | null,
  routes: readonly WrittenRoute[] = [],
): DefinitionChange {
  const text = JSON.stringify({ name });
  const definition = model === null ? null : { text, attachment: '', model, routes };
  return { kind, name, expected: versionOf(state, kind, name), definition };
}
