/**
 * Disturbs the escalations of a simulated cluster with overrides of a schedule, and with a flapping alert that nobody
 * acknowledges.
 */

import type { Command } from '../../../../src/commands/command.ts';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import {
  ABSENCES,
  OVERRIDE_KEEP_MS,
  overridePeopleFields,
} from '../../../../src/commands/on-call/overrides.ts';
import { SeededRandom } from '../../../../src/io/base/lib/seeded-random.ts';
import { overridesOf } from '../../../../src/projections/fold/alerting/on-call/schedules/overrides.ts';
import type { State } from '../../../../src/projections/fold/state/state.ts';
import { RECURRING_LABEL } from '../checker.ts';
import type { SimulatedCluster } from '../cluster.ts';

const FLAPPING = labelsFrom([
  ['alertname', 'flapping'],
  ['group', 'flapping'],
  [RECURRING_LABEL, 'flapping'],
]);
/**
 * Each occurrence is shorter than the sum of the steps' waits. Some dips between occurrences fall between two ticks,
 * and some include a tick.
 */
const OCCURRENCE_MS_MAX = 12_000;
const DIP_MS_MAX = 4_000;
const FIRES_MS = 3_600_000;

const OVERRIDE_PAUSE_MS_MAX = 12_000;
const OVERRIDE_MS_MAX = 10_000;
const OVERRIDE_LEAD_MS_MAX = 4_000;

export class Disturbances {
  readonly #cluster: SimulatedCluster;
  readonly #random: SeededRandom;
  readonly #untilMs: number;
  #overrides = 0;

  constructor(cluster: SimulatedCluster, seed: number, untilMs: number) {
    this.#cluster = cluster;
    this.#random = new SeededRandom(seed ^ 0xf1a9);
    this.#untilMs = untilMs;
  }

  start(): void {
    this.#flap(true);
    this.#changeOverrides();
  }

  /**
   * Fires or resolves the flapping alert, and schedules the opposite change. After `untilMs`, the alert stays firing.
   */
  #flap(fires: boolean): void {
    if (!fires && this.#cluster.time.nowMs > this.#untilMs) return;
    this.#propose((_, now) => {
      const times = fires
        ? { startsAt: now, endsAt: now + FIRES_MS }
        : { startsAt: now - 1, endsAt: now - 1 };
      const alert = { labels: FLAPPING, annotations: [], generatorUrl: '', ...times };
      return { kind: 'alerts', source: 'client', alerts: [alert] };
    });
    const lastsMs = this.#span(fires ? OCCURRENCE_MS_MAX : DIP_MS_MAX);
    this.#cluster.time.after(lastsMs, () => this.#flap(!fires));
  }

  #changeOverrides(): void {
    if (this.#cluster.time.nowMs > this.#untilMs) return;
    this.#propose((state, now) => this.#overrideOrCancellation(state, now));
    this.#cluster.time.after(this.#span(OVERRIDE_PAUSE_MS_MAX), () => this.#changeOverrides());
  }

  /**
   * Returns a command that creates or cancels an override of the first schedule. Half of the overrides begin at once.
   * If the schedule has a chain of rotations, an override names any number of people, or nobody.
   * Some commands enter an absence instead.
   */
  #overrideOrCancellation(state: State, now: number): Command | undefined {
    const { receivers = [], schedules = [] } = state.config?.command.config ?? {};
    const schedule = schedules[0]?.name;
    const everybody = receivers.filter(({ isPerson }) => isPerson === true).map(({ name }) => name);
    const person = this.#pick(everybody);
    if (schedule === undefined || person === undefined) return undefined;
    const last = overridesOf(state, schedule).at(-1);
    if (last !== undefined && now < last.endsAt && this.#random.next() < 0.5)
      return { kind: 'cancelOverride', schedule, id: last.id };
    const startsAt = now + (this.#random.next() < 0.5 ? 0 : this.#span(OVERRIDE_LEAD_MS_MAX));
    const endsAt = startsAt + this.#span(OVERRIDE_MS_MAX);
    const id = `override-${++this.#overrides}`;
    const terms = { author: person, comment: '', forgetAt: endsAt + OVERRIDE_KEEP_MS };
    const absent = everybody.find((each) => each !== person);
    if (absent !== undefined && this.#overrides % 4 === 0) {
      const away = { absence: { person: absent, startsAt, endsAt }, coveredShifts: [] };
      return {
        kind: 'override',
        schedule: ABSENCES,
        id,
        person,
        startsAt,
        endsAt,
        ...terms,
        ...away,
      };
    }
    const hasChain = schedules[0]?.rotations.some(({ together }) => together === true) === true;
    const people = hasChain ? everybody.filter(() => this.#random.next() < 0.4) : [person];
    return {
      kind: 'override',
      schedule,
      id,
      ...overridePeopleFields(people),
      startsAt,
      endsAt,
      ...terms,
    };
  }

  /** Proposes a command through a random member, which may be lagging. */
  #propose(commandFor: (state: State, now: number) => Command | undefined): void {
    const node = this.#pick(this.#cluster.living())?.process?.node;
    const command = node && commandFor(node.view().state, node.time().at);
    if (command !== undefined) void node?.propose([command]);
  }

  #span(maxMs: number): number {
    return 1 + Math.floor(this.#random.next() * maxMs);
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random.next() * items.length)];
  }
}
