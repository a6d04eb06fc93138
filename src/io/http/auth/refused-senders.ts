/**
 * Remembers the senders that this member refuses for their credentials, and words the trouble `refused-sender`. Many
 * senders show a 401 to nobody, so each refusal may be a lost page.
 *
 * Anybody can cause a refusal. So the table is bounded and only in memory, and the trouble quotes nothing of a request
 * but its IP address.
 */

import { HOUR_MS, MINUTE_MS } from '../../lib/time/durations.ts';
import type { Clock } from '../../ports/system.ts';
import type { Trouble } from '../../ports/troubles.ts';

/** Beyond this number of senders, the sender whose last refusal is the oldest is forgotten. */
const SENDERS_MAX = 100;
/** The trouble names this many senders, and counts the others. */
const NAMED_MAX = 3;
/**
 * Some clients, such as wget, send their password only after a 401. So a refusal shows only after this time, and not at
 * all if the password has followed.
 */
const CHALLENGE_MS = 5_000;

const LOST = 'Nobody is notified of what a refused sender reports.';
const PUSH_TOKEN = 'give it a token of --web-config that has the scope push';

/** A sender is forgotten `quietMs` after its last refusal. Prometheus repeats its alerts, but a cron job does not. */
const INPUTS = {
  alerts: { what: 'alerts', quietMs: 10 * MINUTE_MS, consequence: LOST, remedy: PUSH_TOKEN },
  readings: { what: 'readings', quietMs: 10 * MINUTE_MS, consequence: LOST, remedy: PUSH_TOKEN },
  intake: {
    what: 'events for an intake',
    quietMs: HOUR_MS,
    consequence: LOST,
    remedy: 'give it the key of its intake',
  },
  ping: {
    what: 'pings of a heartbeat',
    quietMs: HOUR_MS,
    consequence: 'A refused ping does not count, so its heartbeat can fire although the job runs.',
    remedy: `put the key of its heartbeat into its URL, or ${PUSH_TOKEN}`,
  },
  'hosted-graphite': {
    what: "changes through Hosted Graphite's API",
    quietMs: HOUR_MS,
    consequence: 'A refused change of an alert or a mute is not made.',
    remedy: 'give it a token of --web-config that has the scope of its requests',
  },
} as const;

const REASONS = {
  missing: 'no credentials',
  wrong: 'wrong credentials',
  scope: 'credentials that lack the scope',
  key: 'a missing or unknown key',
} as const;

/** How the trouble names the programs that it knows. The name of any other program is never shown. */
const PROGRAMS: ReadonlyMap<string, string> = new Map([
  ['Prometheus', 'Prometheus'],
  ['Tocsin', 'a Tocsin cluster'],
]);

export type Input = keyof typeof INPUTS;
export type Reason = keyof typeof REASONS;

/** Requests count as coming from one sender if they agree in all these fields. */
export interface Sender {
  readonly input: Input;
  readonly address: string;
  /** The start of the User-Agent, without a version. */
  readonly program: string;
}

interface Refusals {
  readonly sender: Sender;
  readonly reason: Reason;
  /** When the refusals began, in epoch milliseconds and in monotonic milliseconds. */
  readonly since: number;
  readonly sinceMs: number;
  /** When the last refusal was, in monotonic milliseconds. */
  readonly lastMs: number;
  /**
   * `repaired`: a request was accepted after the last refusal. `mixed`: a refusal has followed that request, as when two
   * senders share an address. An accepted request then proves nothing, and must not make the trouble flap.
   */
  readonly state: 'refused' | 'repaired' | 'mixed';
}

export class RefusedSenders {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'now'>;
  /** Ordered by the last refusal, the oldest first. */
  readonly #senders = new Map<string, Refusals>();

  constructor(clock: Pick<Clock, 'monotonicMs' | 'now'>) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#senders.size === 0;
  }

  noteRefused(sender: Sender, reason: Reason): void {
    const [key, lastMs] = [keyOf(sender), this.#clock.monotonicMs()];
    const found = this.#senders.get(key);
    const earlier = found === undefined || this.#isQuiet(found) ? undefined : found;
    const { since = this.#clock.now(), sinceMs = lastMs, state = 'refused' } = earlier ?? {};
    this.#senders.delete(key);
    this.#senders.set(key, {
      sender,
      reason,
      since,
      sinceMs,
      lastMs,
      state: state === 'refused' ? state : 'mixed',
    });
    const [oldest = key] = this.#senders.keys();
    if (this.#senders.size > SENDERS_MAX) this.#senders.delete(oldest);
  }

  noteAccepted(sender: Sender, hasPassword: boolean): void {
    const key = keyOf(sender);
    const refusals = this.#senders.get(key);
    if (refusals?.state !== 'refused') return;
    const isPrompt = this.#clock.monotonicMs() - refusals.lastMs < CHALLENGE_MS;
    if (hasPassword && isPrompt && refusals.reason === 'missing') this.#senders.delete(key);
    else this.#senders.set(key, { ...refusals, state: 'repaired' });
  }

  /** Returns one trouble for all refused senders, or none. `member` is the name of this node. */
  troubles(member: string): readonly Trouble[] {
    for (const [key, refusals] of this.#senders)
      if (this.#isQuiet(refusals)) this.#senders.delete(key);
    const nowMs = this.#clock.monotonicMs();
    const shown = [...this.#senders.values()]
      .filter(({ sinceMs, state }) => state !== 'repaired' && nowMs - sinceMs >= CHALLENGE_MS)
      .sort((a, b) => a.sinceMs - b.sinceMs);
    if (shown[0] === undefined) return [];
    const named = shown.slice(0, NAMED_MAX);
    const others = shown.length > NAMED_MAX ? `; and ${shown.length - NAMED_MAX} more` : '';
    const inputs = named.map(({ sender }) => INPUTS[sender.input]);
    const remedies = [...new Set(inputs.map(({ remedy }) => remedy))].join('; or ');
    return [
      {
        kind: 'refused-sender',
        since: shown[0].since,
        problem: `${member} refuses ${named.map(refusalText).toSorted().join('; ')}${others}.`,
        consequence: [...new Set(inputs.map(({ consequence }) => consequence))].join(' '),
        remedy: `If the sender is yours, ${remedies}. Otherwise block its address.`,
      },
    ];
  }

  #isQuiet({ lastMs, sender }: Refusals): boolean {
    return this.#clock.monotonicMs() - lastMs >= INPUTS[sender.input].quietMs;
  }
}

function keyOf({ address, input, program }: Sender): string {
  return `${input} ${address} ${program}`;
}

function refusalText({ reason, sender: { address, input, program } }: Refusals): string {
  const name = PROGRAMS.get(program) ?? 'a sender';
  return `${INPUTS[input].what} from ${name} at ${address}, which sends ${REASONS[reason]}`;
}
