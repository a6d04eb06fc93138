/**
 * Lets people answer in the second fold (B) as quickly as they did in the record (A). An answer is an acknowledgement, its
 * withdrawal, a request for the next step, or a reassignment.
 *
 * For each alert, an answer keeps its delay after the first of these prompts that A has: the author's page, the first page
 * to anybody, the first message, or the firing. If that prompt has the same time in B, the recorded command stays in place.
 *
 * B is folded beside A, so it learns of an answer only at its recorded time. An acknowledgement that was due earlier in B is
 * collected in `early`, for a second run of the what-if.
 */

import type { Command } from '#commands/command.ts';
import type { Acknowledge, Escalate, Reassign, Unacknowledge } from '#commands/on-call/acks.ts';
import { ACKS_PER_COMMAND } from '#commands/on-call/acks.ts';
import { isOccurrenceBefore } from '#fold/alerting/on-call/acks.ts';
import type { State } from '#state/state.ts';
import { addToList } from '#state/store/collections.ts';
import { get } from '#state/store/table.ts';
import type { Transition } from '#state/transitions.ts';
import type { DelayedInput, Sides } from '../change.ts';
import { ackInB, escalateInB } from './acks.ts';
import { alertInB, withAlertsInB } from './intakes.ts';
import { PromptsByAlert, type Prompts } from './prompts.ts';

type AnswerCommand = Acknowledge | Unacknowledge | Escalate | Reassign;

/** A recorded answer, for one of its alerts. */
interface Answer {
  readonly command: AnswerCommand;
  /** The fingerprint in B. */
  readonly key: string;
  /** Whether the command has acknowledged all alerts of the page. It then also covers the alerts that only B's page has. */
  readonly coversPage: boolean;
  /** Returns when the answer is due after these prompts of B, or undefined if its prompt is not among them. */
  readonly dueAfter: (prompts: Prompts | undefined) => number | undefined;
}

export interface TimedAnswer extends Omit<Answer, 'dueAfter'> {
  readonly at: number;
  /** True if the recorded command answers `key`, so that only the alerts which B alone has in the page are left. */
  readonly isInPlace?: true;
}

/** The acknowledgements that were due in B before their recorded times. */
export interface EarlyAnswers {
  readonly all: TimedAnswer[];
  /** Whether B has sent a message about an alert after its acknowledgement was due. The result of the run is then wrong. */
  hasMissed: boolean;
}

/** An answer that would move by no more than this stays in place, because modelled deliveries are not more exact. */
const SAME_TIME_MS = 1_000;
/** The most answers that are moved in one fold, counted for each alert. Further answers keep their recorded times. */
const MOVED_MAX = 1_000_000;

export class Answers implements DelayedInput {
  readonly #a = new PromptsByAlert();
  readonly #b = new PromptsByAlert();
  /** The prompts of B that have outlasted their firing in A. The answers to a later firing in A are not about them. */
  readonly #outlasting = new WeakSet<Prompts>();
  /** The answers whose prompts B has not had yet, by fingerprint. */
  readonly #waiting = new Map<string, Answer[]>();
  /** The answers that B will get, by their time. */
  readonly #due = new Map<number, TimedAnswer[]>();
  readonly #early: EarlyAnswers;
  readonly #relabelled: ReadonlyMap<string, string>;
  #moved = 0;
  nextAt = Infinity;

  /** `known` has the early answers of a first run. This run adds its own early answers to `early`. */
  constructor(
    known: readonly TimedAnswer[],
    early: EarlyAnswers,
    relabelled: ReadonlyMap<string, string>,
  ) {
    this.#relabelled = relabelled;
    this.#early = early;
    for (const answer of known) this.#schedule(answer);
  }

  takeA(at: number, transitions: readonly Transition[]): void {
    this.#a.take(at, transitions, (key) => {
      if (this.#a.has(key)) return;
      const prompts = this.#b.get(key);
      if (prompts === undefined) this.#waiting.delete(key);
      else this.#outlasting.add(prompts);
    });
  }

  takeB(at: number, transitions: readonly Transition[]): void {
    this.#b.take(at, transitions, (key) => {
      const answers = this.#waiting.get(key);
      const prompts = this.#b.get(key);
      if (answers === undefined) return;
      this.#waiting.delete(key);
      if (prompts === undefined && !this.#a.has(key)) return;
      for (const answer of answers) {
        const dueAt = answer.dueAfter(prompts);
        if (dueAt === undefined) addToList(this.#waiting, key, answer);
        else this.#schedule({ ...answer, at: dueAt });
      }
    });
  }

  /**
   * Returns B's version of a recorded answer, without the alerts for which the answer comes later. The command is kept even
   * if no alert is left, because a preceding `answer` command has counted it. `transitions` is the effect of the entry in A.
   */
  instead(
    command: AnswerCommand,
    at: number,
    sides: Sides,
    transitions: readonly Transition[],
  ): AnswerCommand {
    const { after, b, before: a } = sides;
    const states = { a, b, relabelled: this.#relabelled };
    const isOfPerson = command.actor?.kind !== 'node' && command.actor?.kind !== 'intake';
    const isCopy = transitions.some((each) => each.kind === 'ignored' && each.command === 'answer');
    const isAnswered = (key: string): boolean => !isUnanswered(after, key);
    const coveredPages = new Map<readonly string[], boolean>();
    const stays = (key: string): boolean => {
      const prompts = this.#a.get(key);
      const before = 'before' in command ? command.before : Infinity;
      if (prompts === undefined || !isOccurrenceBefore(get(a.alerts, key), before)) return true;
      const coversPage =
        command.kind === 'ack' &&
        coveredPages.getOrInsertComputed(prompts.lastPage, (page) => page.every(isAnswered));
      const dueAfter = timingOf(prompts, 'author' in command ? command.author : '', at);
      return !this.#move({ command, key: alertInB(key, states), coversPage, dueAfter }, at, b);
    };
    const alerts = isOfPerson && !isCopy ? command.alerts.filter(stays) : command.alerts;
    const rest = alerts.length === command.alerts.length ? command : { ...command, alerts };
    const own = withAlertsInB(rest, states);
    if (own.kind === 'unack') return own;
    return own.kind === 'ack' ? ackInB(own, sides) : escalateInB(own, { a, b });
  }

  takeNext(a: State, b: State): readonly Command[] {
    const answers = this.#due.get(this.nextAt) ?? [];
    this.#due.delete(this.nextAt);
    this.nextAt = this.#due.keys().reduce((one, other) => Math.min(one, other), Infinity);
    return [...Map.groupBy(answers, ({ command }) => command)].flatMap(([command, own]) => {
      const pages = new Set(
        own.map(({ coversPage, key }) => (coversPage ? this.#b.get(key)?.lastPage : undefined)),
      );
      const onlyInB = [...pages]
        .flatMap((page) => page ?? [])
        .filter((key) => isUnanswered(b, key) && get(a.alerts, key)?.resolved !== false);
      const keys = own.flatMap(({ isInPlace, key }) => (isInPlace ? [] : [key]));
      const alerts = [...new Set([...keys, ...onlyInB])].slice(0, ACKS_PER_COMMAND);
      const before = 'before' in command && { before: Number.MAX_SAFE_INTEGER };
      return alerts.length === 0 ? [] : [{ ...command, alerts, ...before }];
    });
  }

  /** Plans an answer that was recorded at `now`. Returns true if it comes later in B, or never. */
  #move(answer: Answer, now: number, b: State): boolean {
    const prompts = this.#b.get(answer.key);
    if (this.#moved >= MOVED_MAX || (prompts && this.#outlasting.has(prompts))) return false;
    const at = answer.dueAfter(prompts);
    if (at === undefined || at > now + SAME_TIME_MS) {
      this.#moved++;
      if (at === undefined) addToList(this.#waiting, answer.key, answer);
      else this.#schedule({ ...answer, at });
      return true;
    }
    if (answer.command.kind !== 'ack' || !isUnanswered(b, answer.key)) return false;
    if (at < now - SAME_TIME_MS) {
      this.#moved++;
      this.#early.all.push({ ...answer, at });
      this.#early.hasMissed ||= (prompts?.lastMessageAt ?? 0) > at;
    }
    if (answer.coversPage) this.#schedule({ ...answer, at: now, isInPlace: true });
    return false;
  }

  #schedule(answer: TimedAnswer): void {
    addToList(this.#due, answer.at, answer);
    this.nextAt = Math.min(this.nextAt, answer.at);
  }
}

/** Whether an alert fires, and no person has acknowledged it. */
function isUnanswered({ acks, alerts }: State, key: string): boolean {
  const ack = get(acks, key);
  return get(alerts, key)?.resolved === false && (ack === undefined || ack.isHeld === true);
}

/** Returns the timing in B of an answer that `author` gave at the time `at`, after the prompts `inA`. */
function timingOf(inA: Prompts, author: string, at: number): Answer['dueAfter'] {
  const promptOf = promptFinder(inA, author);
  const delayMs = at - (promptOf(inA) as number);
  return (inB) => {
    const promptAt = inB && inB.reopenings >= inA.reopenings ? promptOf(inB) : undefined;
    return promptAt === undefined ? undefined : promptAt + delayMs;
  };
}

/** Returns a function that finds the time of the prompt which `author` has answered, in the prompts of either side. */
function promptFinder(inA: Prompts, author: string): (prompts: Prompts) => number | undefined {
  const own = inA.pages.get(author);
  if (own !== undefined) {
    // Somebody whom only B pages stands in for the author, unless that page is of an earlier step.
    const pagedInA = new Set(inA.pages.keys());
    return ({ pages }) =>
      pages
        .entries()
        .find(
          ([name, { step }]) => name === author || (!pagedInA.has(name) && step >= own.step),
        )?.[1].at;
  }
  if (inA.pages.size > 0) return ({ pages }) => pages.values().next().value?.at;
  if (inA.firstMessageAt !== undefined) return ({ firstMessageAt }) => firstMessageAt;
  return ({ openedAt }) => openedAt;
}
