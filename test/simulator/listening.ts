/**
 * The laws of time in a simulated cluster, measured by the time of the world and not by any clock
 * in it.
 *
 * Promise: reports, with the facts, the first alert that fires although no node listened for the
 * whole `for` of its check, and the first entry whose time differs from that of the world.
 */

import { fingerprint, labelValue } from '../../src/commands/labels.ts';
import type { AppliedEntry } from '../../src/io/ports/node.ts';
import { LawBroken } from './checker.ts';
import { hasRule } from '../../src/projections/rules.ts';

/** A gap of up to a second counts as a change of leaders, and a breach may have one or two. */
const UNCOUNTED_MS = 2_500;
/** Reports of clocks have a network delay, and stamped entries wait for their disk. */
const STAMPED_MS_MAX = 2_000;

interface Pending {
  readonly forMs: number;
  /** The start of the breach, because the entry may be folded much later. */
  readonly since: number;
}

/** Somebody listened. */
interface Span {
  readonly from: number;
  until: number;
}

export class Listening {
  readonly #pending = new Map<string, Pending>();
  /** In the time of the world. */
  readonly #spans: Span[] = [];
  #wasListening = false;
  #version: number;

  /** The reducer version at the beginning of the log. */
  constructor(version: number) {
    this.#version = version;
  }

  /** Called after each step of the world; `wallMs` is the time of a correct clock. */
  look(wallMs: number, isListening: boolean): void {
    const last = this.#spans.at(-1);
    if (this.#wasListening && last !== undefined) last.until = wallMs;
    else if (isListening) this.#spans.push({ from: wallMs, until: wallMs });
    this.#wasListening = isListening;
  }

  /** Called when the first node folds an entry. */
  applied({ batch, index, transitions }: AppliedEntry, wallMs: number): void {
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
          this.#pending.set(fingerprint(transition.labels), {
            forMs: (transition.firesAt ?? batch.at) - batch.at,
            since: batch.at,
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
    for (const command of batch.commands) {
      if (command.kind !== 'reducers' || command.version <= this.#version) continue;
      // The log does not have the time of earlier missing readings.
      this.#version = command.version;
      this.#pending.clear();
    }
  }

  #fires(key: string): void {
    const pending = this.#pending.get(key);
    this.#pending.delete(key);
    if (pending === undefined || !hasRule(this.#version, 'gaps')) return;
    this.expectListened(key, pending.since, pending.forMs);
  }

  /** Throws unless a leader has listened for about `forMs` since a time. */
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

  /** An entry may be folded long after it was stamped, and never before. */
  #stamped(index: number, at: number, wallMs: number): void {
    if (!hasRule(this.#version, 'clockOffsets') || at <= wallMs + STAMPED_MS_MAX) return;
    throw new LawBroken(
      'no leap of a clock is in the log',
      `${index} is of ${at - wallMs} ms ahead`,
    );
  }
}
