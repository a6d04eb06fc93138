/** The tools with which the generator writes one *episode* of a life, such as a storm or an edit during an absence. */

import { createHash } from 'node:crypto';
import {
  CHANNELS,
  MINUTE,
  SECOND,
  TICK,
  type Alert,
  type Channel,
  type Event,
  type Life,
  type Period,
  type Problem,
  type Team,
} from './life.ts';
import { absenceOf, dutiesOf, turnsOf } from './rota.ts';
import type { Shape } from './shapes.ts';

/** Episodes begin in the first two hours of a life. The rest of the life lets the last episode run its course. */
export const BEGINNINGS_MINUTES = 120;

export type Writer = (episode: Episode) => void;

export class Dice {
  readonly #seed: number;
  #throws = 0;

  constructor(seed: number) {
    this.#seed = seed;
  }

  /** Returns a whole number from `min` to `max`, both included. */
  number(min: number, max: number): number {
    const hash = createHash('sha256')
      .update(`${this.#seed} ${this.#throws++}`)
      .digest();
    return min + (hash.readUInt32BE() % (max - min + 1));
  }

  minutes(min: number, max: number): number {
    return this.number(min, max) * MINUTE;
  }

  isOneIn(count: number): boolean {
    return this.number(1, count) === 1;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.number(0, items.length - 1)] as Item;
  }

  shuffled<Item>(items: readonly Item[]): Item[] {
    const rest = [...items];
    return items.flatMap(() => rest.splice(this.number(0, rest.length - 1), 1));
  }
}

/** Collects the alerts and the events of one episode. */
export class Episode {
  readonly alerts: Alert[] = [];
  readonly events: Event[] = [];
  readonly dice: Dice;
  /** The life so far. */
  readonly life: Life;
  readonly team: Team;
  /** The whole minute at which the episode begins. */
  readonly at: number;
  /** The people of the team who are not away, in the order of their turns. */
  readonly present: readonly string[];

  constructor(dice: Dice, life: Life) {
    [this.dice, this.life] = [dice, life];
    this.at = life.from + dice.minutes(1, BEGINNINGS_MINUTES);
    const staffed = this.heardTeams.filter((team) => dutiesOf(life, team, this.at).length > 0);
    this.team = dice.pick(staffed);
    this.present = turnsOf(life, this.team, this.at).filter(
      (person) => !absenceOf(life, person, this.at),
    );
  }

  /** The teams whose people have set up their phones. The first team is the catch-all. */
  get heardTeams(): readonly Team[] {
    return this.life.teams.filter(({ isUnheard }) => !isUnheard);
  }

  /** Returns a number that no other machine or problem has. All have three digits, so none is a part of another. */
  get unusedNumber(): number {
    return 100 + this.life.alerts.length + this.alerts.length;
  }

  machine(): string {
    return `web${this.unusedNumber}`;
  }

  problem(team = this.team.name): Problem {
    const name = this.dice.pick(['HighErrors', 'SlowAnswers', 'QueueFull']) + this.unusedNumber;
    return { source: 'Prometheus', name, team };
  }

  /** Returns a firing that begins within a minute of `from`, and is long enough for step 2. */
  firing(from: number): Period {
    // Most alerts begin at a whole minute. Their groups then share their flushes, which makes a life quicker to play.
    const start = from + (this.dice.isOneIn(5) ? this.dice.number(1, 11) * TICK : 0);
    return { from: start, until: start + this.dice.minutes(19, 28) };
  }

  /** Lets a new problem fire on one host. */
  fires(firings: readonly Period[], problem = this.problem()): Problem {
    const machine = this.machine();
    this.alerts.push({ problem, machine, labels: { instance: machine }, firings });
    return problem;
  }

  /** Lets a problem fire with the labels of a shape. Returns the number of its machine. */
  firesAs(
    shape: Shape,
    problem: Problem,
    firings: readonly Period[],
    number = this.unusedNumber,
  ): number {
    this.alerts.push({ problem, ...shape(problem.variant ?? 'web', number), firings });
    return number;
  }

  /** Lets a problem fire around the time `at`, so that a change at that time may come before or after its page. */
  firesAround(at: number, team = this.team.name): void {
    const firing = this.firing(Math.max(this.life.from, at + this.dice.minutes(-6, 4)));
    const problem = this.fires([firing], this.problem(team));
    if (this.dice.isOneIn(4)) this.answers(problem, firing.from + this.dice.pick([0, 15 * MINUTE]));
  }

  /** Lets somebody answer the page that is due at `pagedAt`. Returns the time of the answer. */
  answers(problem: Problem, pagedAt: number, channel = this.dice.pick(CHANNELS)): number {
    const at = pagedAt + (channel === 'call' ? 5 * MINUTE + 30 * SECOND : this.dice.minutes(2, 4));
    this.events.push({ kind: 'answer', at, problem, channel });
    return at;
  }

  /** Enters an absence at the time `at`. It begins at once. */
  away(at: number, person = '', cover = ''): void {
    const until = at + this.dice.minutes(20, 50);
    this.events.push({ kind: 'absence', at, person, cover, from: at, until });
  }

  refuses(person: string, channels: readonly Channel[], at = this.at): void {
    const until = at + this.dice.minutes(20, 40);
    this.events.push({ kind: 'refusal', at, person, channels, until });
  }
}
