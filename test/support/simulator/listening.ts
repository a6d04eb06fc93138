/**
 * Checks the laws of time in a simulated cluster. It measures by the true simulated time, not by the clock of any host.
 *
 * A law is broken if an alert fires although the cluster has not listened for the whole `for` of its check, or if an
 * entry's time is ahead of the true time. A check with steps is exempt from the first law: its `for` counts in the
 * senders' time, and several steps can close at once.
 */

import { fingerprint, labelValue, type Labels } from '../../../src/commands/labels.ts';
import type { AppliedEntry } from '../../../src/io/base/ports/node.ts';
import { expressionChecksOf } from '../../../src/projections/fold/sources/conditions/compiled-checks.ts';
import { traitsOf } from '../../../src/projections/fold/sources/steps/traits.ts';
import { hasRule } from '../../../src/projections/fold/state/fold-rules.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { LawBroken } from './checker.ts';

/**
 * The time without a leader that may count towards `for`. The cluster treats a gap of up to a second as an ordinary
 * change of leader, and a breach may include one or two such gaps.
 */
const UNCOUNTED_MS = 2_500;
/**
 * The interval of simulated Prometheus rules. A rule subtracts only whole intervals of a gap from an alert's pending time,
 * so up to one interval of each gap may count towards `for`.
 */
const RULE_INTERVAL_MS = 1_000;
/**
 * How far an entry's time may be ahead of the true time. Reports of clocks have a network delay, and stamped entries
 * wait for the disk.
 */
const STAMPED_MS_MAX = 2_000;

interface Pending {
  readonly forMs: number;
  /** The log time at which the breach began. The entry may be folded much later. */
  readonly since: number;
  /** How much of each gap may count towards `for`, in addition to `UNCOUNTED_MS`. */
  readonly perGapMs?: number;
}

/** A period in which a leader was listening. */
interface Span {
  readonly from: number;
  until: number;
}

export class Listening {
  readonly #pending = new Map<string, Pending>();
  /** The periods in which a leader was listening, in true time. */
  readonly #spans: Span[] = [];
  #wasListening = false;

  /** Called after each event of the simulation. `wallMs` is the true time. */
  look(wallMs: number, isListening: boolean): void {
    const last = this.#spans.at(-1);
    if (this.#wasListening && last !== undefined) last.until = wallMs;
    else if (isListening) this.#spans.push({ from: wallMs, until: wallMs });
    this.#wasListening = isListening;
  }

  /** Called once for each entry, when the first node folds it. */
  applied(
    { batch, index, transitions }: AppliedEntry,
    wallMs: number,
    state: State | undefined,
  ): void {
    this.#stamped(index, batch.at, wallMs);
    for (const transition of transitions) {
      switch (transition.kind) {
        case 'breach':
          this.#pending.set(`${transition.check.name} ${transition.series}`, {
            forMs: transition.firesAt - batch.at,
            since: batch.at,
          });
          break;
        case 'recovered':
          this.#pending.delete(`${transition.check.name} ${transition.series}`);
          break;
        case 'alertPending':
          if (state === undefined || hasSteps(state, transition.labels)) break;
          this.#pending.set(fingerprint(transition.labels), {
            forMs: (transition.firesAt ?? batch.at) - batch.at,
            since: batch.at,
            perGapMs: checkOf(state, transition.labels) === undefined ? RULE_INTERVAL_MS : 0,
          });
          break;
        case 'alertCleared':
          this.#pending.delete(fingerprint(transition.labels));
          break;
        case 'firing':
          this.#fires(transition.fingerprint);
          this.#fires(
            `${labelValue(transition.labels, 'alertname')} ${labelValue(transition.labels, 'series')}`,
          );
          break;
        default:
      }
    }
  }

  #fires(key: string): void {
    const pending = this.#pending.get(key);
    this.#pending.delete(key);
    if (pending === undefined) return;
    const { forMs, perGapMs = 0, since } = pending;
    const gaps = this.#spans.filter(({ from }) => from > since).length;
    this.expectListened(key, since, forMs - gaps * perGapMs);
  }

  /** Throws unless leaders have listened for about `forMs` in total after the time `since`. */
  expectListened(key: string, since: number, forMs: number): void {
    let listenedMs = 0;
    for (const { from, until } of this.#spans) {
      listenedMs += Math.max(0, until - Math.max(from, since));
    }
    if (listenedMs >= forMs - UNCOUNTED_MS) return;
    throw new LawBroken(
      'nothing fires to which nobody listened for long enough',
      `${key} was bad for ${listenedMs} ms of ${forMs}`,
    );
  }

  /**
   * Checks that an entry's time is not in the future. It may be far in the past, because an entry can be folded long
   * after it was stamped.
   */
  #stamped(index: number, at: number, wallMs: number): void {
    if (at <= wallMs + STAMPED_MS_MAX) return;
    throw new LawBroken(
      'no leap of a clock is in the log',
      `${index} is of ${at - wallMs} ms ahead`,
    );
  }
}

/** Whether the alert with these labels belongs to a check that is evaluated once for each step. */
function hasSteps(state: State, labels: Labels): boolean {
  const compiled = checkOf(state, labels);
  return compiled !== undefined && hasRule(state, 'steps') && traitsOf(compiled).usesSteps;
}

/** Returns the expression check of a pending alert, or undefined for the alert of a Prometheus rule. */
function checkOf(state: State, labels: Labels) {
  const name = labelValue(labels, 'alertname');
  return expressionChecksOf(state).all.find(({ check }) => check.name === name);
}
