/**
 * Remembers the senders that this member refuses for their credentials, and words the trouble `refused-sender`. Many
 * senders show a 401 to nobody, so each refusal may be a lost page.
 *
 * Anybody can cause a refusal. So the table is bounded and only in memory, and the trouble quotes nothing of a request
 * but its IP address. The trouble is critical only for a sender with an *owner*, which shows that it is no stranger: the
 * token, user or intake whose former credential it sends, or `Prometheus` for a Prometheus in a private network.
 */

import { HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Trouble } from '#base/ports/troubles.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { KnownSenders } from './known-senders.ts';

/** Beyond this number of senders, the sender whose last refusal is the oldest is forgotten. Strangers go first. */
const SENDERS_MAX = 100;
/** The trouble names this many senders, and counts the others. */
const NAMED_MAX = 3;
/**
 * Some clients, such as wget, send their password only after a 401. So a request without credentials counts as refused
 * only after this time, and not at all if the password has followed.
 */
const CHALLENGE_MS = 5_000;
/** The trouble becomes critical this long after a sender's first refusal, so that there is time to rotate a credential. */
const GRACE_MS = 4 * MINUTE_MS;

const LOST = 'Nobody is notified of what a refused sender reports.';
const PUSH_TOKEN =
  'give it a token with the scope push, from --web-config or, with --accounts, from `tocsin token add`';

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
    remedy: 'give it a token that has the scope of its requests',
  },
} as const;

const REASONS = {
  missing: 'no credentials',
  wrong: 'wrong credentials',
  scope: 'credentials that lack the scope',
  key: 'an unknown key',
  name: 'an unknown name or key',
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
  /** Undefined if the sender may be a stranger. */
  readonly owner: string | undefined;
  /** When the refusals began, in epoch milliseconds. */
  readonly since: number;
  /** When the first and the last refusal were, in monotonic milliseconds. */
  readonly firstMs: number;
  readonly lastMs: number;
  /**
   * `repaired`: a request was accepted after the last refusal. `mixed`: a refusal has followed that request, as when two
   * senders share an address. An accepted request then proves nothing, and must not make the trouble flap.
   */
  readonly state: 'refused' | 'repaired' | 'mixed';
  /** The latest requests without credentials: when the first came, and how many no password has followed. */
  readonly challenge?: Challenge | undefined;
}

interface Challenge {
  readonly atMs: number;
  readonly unanswered: number;
  /** What remains of the refusals if a password follows each of these requests. */
  readonly before: Refusals | undefined;
}

export class RefusedSenders {
  readonly known: KnownSenders;
  readonly #clock: Pick<Clock, 'monotonicMs' | 'now'>;
  /** Ordered by the last refusal, the oldest first. */
  readonly #senders = new Map<string, Refusals>();

  constructor(clock: Pick<Clock, 'monotonicMs' | 'now'>, node?: Pick<NodeHandle, 'view'>) {
    this.#clock = clock;
    this.known = new KnownSenders(node);
  }

  noteRefused(sender: Sender, reason: Reason, owner?: string): void {
    // Behind a proxy, strangers have the address of a real sender. The owner keeps their refusals apart.
    const key = `${keyOf(sender)} ${hasWrongKey(reason)} ${owner ?? ''}`;
    const lastMs = this.#clock.monotonicMs();
    const found = this.#senders.get(key);
    const earlier = found === undefined || this.#isQuiet(found) ? undefined : found;
    const before = earlier && { ...earlier, challenge: undefined };
    const open = this.#openChallenge(earlier) ?? { atMs: lastMs, unanswered: 0, before };
    this.#senders.delete(key);
    this.#senders.set(key, {
      sender,
      reason,
      owner,
      since: earlier?.since ?? this.#clock.now(),
      firstMs: earlier?.firstMs ?? lastMs,
      lastMs,
      state: earlier === undefined || earlier.state === 'refused' ? 'refused' : 'mixed',
      challenge: reason === 'missing' ? { ...open, unanswered: open.unanswered + 1 } : undefined,
    });
    if (this.#senders.size <= SENDERS_MAX) return;
    const all = [...this.#senders];
    const [oldest = key] = all.find(([, each]) => each.owner === undefined) ?? all[0] ?? [];
    this.#senders.delete(oldest);
  }

  /** `owner` is the token, user or intake whose credential the accepted request has. */
  noteAccepted(sender: Sender, hasPassword: boolean, owner?: string): void {
    const isNew = this.known.noteSender(keyOf(sender));
    for (const [key, refused] of this.#senders) {
      if (refused.sender.input !== sender.input || refused.sender.program !== sender.program)
        continue;
      const isSameOwner = refused.owner !== undefined && refused.owner === owner;
      if (refused.sender.address === sender.address) {
        // One host often runs several scripts with their own keys, so only the new key of the same intake is a repair.
        if (isSameOwner || !hasWrongKey(refused.reason)) this.#repair(key, hasPassword);
      } else if (isNew && (isSameOwner || sender.program === 'Prometheus')) {
        // A pod that was replaced to get the new credential comes back at another address.
        this.#repair(key, false);
      }
    }
  }

  #repair(key: string, hasPassword: boolean): void {
    let refusals = this.#senders.get(key);
    const open = hasPassword ? this.#openChallenge(refusals) : undefined;
    if (refusals !== undefined && open !== undefined) {
      const challenge = { ...open, unanswered: open.unanswered - 1 };
      refusals = challenge.unanswered === 0 ? open.before : { ...refusals, challenge };
    }
    if (refusals?.state === 'refused') refusals = { ...refusals, state: 'repaired' };
    if (refusals === undefined) this.#senders.delete(key);
    else this.#senders.set(key, refusals);
  }

  /** Returns one trouble for all refused senders, or none. `member` is the name of this node. */
  troubles(member: string): readonly Trouble[] {
    this.known.learnFromState();
    for (const [key, refusals] of this.#senders)
      if (this.#isQuiet(refusals)) this.#senders.delete(key);
    const shown = [...this.#senders.values()]
      .flatMap((refusals) => (this.#openChallenge(refusals) ?? { before: refusals }).before ?? [])
      .filter(({ state }) => state !== 'repaired');
    if (shown.length === 0) return [];
    const rank = ({ owner, sender }: Refusals): number =>
      (owner === undefined ? 2 : 0) + (PROGRAMS.has(sender.program) ? 0 : 1);
    shown.sort((a, b) => rank(a) - rank(b) || compareStrings(refusalText(a), refusalText(b)));
    const texts = new Map(shown.map((refusals) => [refusalText(refusals), refusals]));
    const named = [...texts.values()].slice(0, NAMED_MAX);
    const others = texts.size > NAMED_MAX ? `; and ${texts.size - NAMED_MAX} more` : '';
    const inputs = named.map(({ reason, sender }) => ({
      ...INPUTS[sender.input],
      ...(reason === 'name' && { remedy: 'correct the name or the key in its URL' }),
    }));
    const remedies = [...new Set(inputs.map(({ remedy }) => remedy))].join('; or ');
    return [
      {
        kind: 'refused-sender',
        since: Math.min(...shown.map(({ since }) => since)),
        problem: `${member} refuses ${named.map(refusalText).join('; ')}${others}.`,
        consequence: [...new Set(inputs.map(({ consequence }) => consequence))].join(' '),
        remedy: `If the sender is yours, ${remedies}. Otherwise block its address.`,
        isCritical: shown.some((refusals) => this.#isCritical(refusals)),
        addresses: [...new Set(named.map(({ sender }) => sender.address))],
      },
    ];
  }

  #isCritical({ firstMs, lastMs, owner, sender, state }: Refusals): boolean {
    // A heartbeat whose pings are refused fires by itself, and a refused change of a definition loses no alert.
    if (owner === undefined || INPUTS[sender.input].consequence !== LOST) return false;
    // A sender repeats its alerts and its readings, but may never repeat an event of an intake.
    if (sender.input === 'intake') return true;
    // If requests are accepted in between, only further refusals show that the sender is still broken.
    const untilMs = state === 'mixed' ? lastMs : this.#clock.monotonicMs();
    return untilMs - firstMs >= GRACE_MS;
  }

  #openChallenge(refusals: Refusals | undefined): Challenge | undefined {
    const ageMs = this.#clock.monotonicMs() - (refusals?.challenge?.atMs ?? -Infinity);
    return ageMs < CHALLENGE_MS ? refusals?.challenge : undefined;
  }

  #isQuiet({ lastMs, sender }: Refusals): boolean {
    return this.#clock.monotonicMs() - lastMs >= INPUTS[sender.input].quietMs;
  }
}

function hasWrongKey(reason: Reason): boolean {
  return reason === 'key' || reason === 'name';
}

function keyOf({ address, input, program }: Sender): string {
  return `${input} ${address} ${program}`;
}

function refusalText({ owner, reason, sender: { address, input, program } }: Refusals): string {
  const name = PROGRAMS.get(program) ?? 'a sender';
  // A known secret may still be valid elsewhere, such as the key of an intake that is sent as a token.
  const isKnownSecret = owner !== undefined && owner !== program;
  const isSecretRefused = isKnownSecret && (reason === 'wrong' || reason === 'key');
  const sent = isSecretRefused
    ? `a secret of the ${owner} that is not valid here, or no longer valid`
    : REASONS[reason];
  return `${INPUTS[input].what} from ${name} at ${address}, which sends ${sent}`;
}
