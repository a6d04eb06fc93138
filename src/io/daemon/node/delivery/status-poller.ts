/**
 * Polls the delivery status of notifications that a service has accepted, and records their final outcome.
 *
 * The poller never sends a message. The state lists what to poll, so a new leader continues where the previous leader
 * stopped. Polls have separate limits, so they do not delay attempts, and one slow service does not delay another.
 */

import { Canceller } from '#base/lib/cancellation.ts';
import type { MessageStatus } from '#base/ports/notifier.ts';
import { LIMITS } from '#commands/limits.ts';
import { UNDELIVERED_DETAIL, type FinalOutcome } from '#commands/notifications/delivery.ts';
import { awaitingGroups, type Rows } from '#fold/alerting/notifications/followed.ts';
import type { Notification, State } from '#state/state.ts';
import { runToCompletion } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { Followed } from '#state/tables/followed.ts';
import type { DispatcherModules } from './dispatcher.ts';
import { integrationAt } from './integrations.ts';

/** How long a message is polled. Twilio keeps a message in its queue for up to ten hours. */
const FOLLOW_MS_MAX = 10 * 3_600_000;

/** The pause between two polls is `share` times the age of the message, within these bounds. */
const PAUSE = { share: 0.05, msMin: 1_000, msMax: 5 * 60_000 };

/**
 * How long after the end of an interactive call a key may still be committed. A person can hang up right after pressing
 * the key, and the member that got the key may have had to wait for this leader.
 */
const KEY_GRACE_MS = 4_000;

/** The most polls that run at once. */
const POLLS_MAX = { perIntegration: 4, total: 64 };

/** How many alerts of a notification are examined to find its integration again after a reload. */
const SEARCHED_ALERTS_MAX = 64;

export interface StatusPollerModules extends Pick<
  DispatcherModules,
  'logger' | 'notifiers' | 'report' | 'state'
> {
  /** Returns the current log time. */
  readonly now: () => number;
}

/** The polling progress for one notification. It is kept only in this process. */
interface Progress {
  nextPollAt: number;
  hasWarned: boolean;
  /** When this leader first saw that an interactive call has ended. */
  endedAt?: number;
}

export class StatusPoller {
  readonly #modules: StatusPollerModules;
  /** By notification id. The size of the table `followed` bounds this map. */
  readonly #progress = new Map<string, Progress>();
  /** The polls in progress, by notification id. */
  readonly #running = new Map<
    string,
    { readonly integration: string; readonly cancel: Canceller }
  >();

  constructor(modules: StatusPollerModules) {
    this.#modules = modules;
  }

  /** Called on every tick while this node leads. */
  tick(): void {
    const { followed } = this.#modules.state();
    for (const id of this.#progress.keys()) {
      if (get(followed, id) === undefined) this.#progress.delete(id);
    }
    // oxlint-disable-next-line walks/interruptible -- at most FOLLOWED_MAX rows
    for (const [id, { acceptedAt }] of entries(followed)) {
      if (this.#progress.has(id)) continue;
      const nextPollAt = Math.min(acceptedAt, this.#modules.now()) + PAUSE.msMin;
      this.#progress.set(id, { nextPollAt, hasWarned: false });
    }
    this.#startDue();
  }

  /** Aborts all polls. Called while this node does not lead. */
  pause(): void {
    for (const { cancel } of this.#running.values()) cancel.abort();
    this.#running.clear();
    this.#progress.clear();
  }

  /** Starts the polls that are due, the most overdue first. */
  #startDue(): void {
    const state = this.#modules.state();
    const now = this.#modules.now();
    const due = [...this.#progress]
      .filter(([id, { nextPollAt }]) => nextPollAt <= now && !this.#running.has(id))
      .sort(([, a], [, b]) => a.nextPollAt - b.nextPollAt);
    const counts = new Map<string, number>();
    for (const { integration } of this.#running.values()) {
      counts.set(integration, (counts.get(integration) ?? 0) + 1);
    }
    for (const [id, progress] of due) {
      if (this.#running.size >= POLLS_MAX.total) return;
      const row = get(state.notifications, id);
      const followed = get(state.followed, id);
      if (row === undefined || followed === undefined) continue;
      const count = counts.get(row.integration) ?? 0;
      if (count >= POLLS_MAX.perIntegration) continue;
      counts.set(row.integration, count + 1);
      void this.#poll(id, row, followed, progress);
    }
  }

  async #poll(
    id: string,
    row: Notification,
    followed: Followed,
    progress: Progress,
  ): Promise<void> {
    const { logger, now, report } = this.#modules;
    const { integration, tries } = row;
    const cancel = new Canceller();
    this.#running.set(id, { integration, cancel });
    const answer = await this.#ask(id, row, followed, cancel);
    if (cancel.aborted) return;
    this.#running.delete(id);
    const ageMs = Math.max(0, now() - followed.acceptedAt);
    const pauseMs = Math.min(PAUSE.msMax, Math.max(PAUSE.msMin, PAUSE.share * ageMs));
    // Schedule another poll even if this one reports a final outcome. If that outcome is lost, the next poll reports it
    // again.
    progress.nextPollAt =
      now() + Math.max(pauseMs, Math.min(answer?.retryAfterMs ?? 0, LIMITS.retryAfterMs));
    if (answer?.status === 'unreadable' && !progress.hasWarned) {
      progress.hasWarned = true;
      const fields = { notification: id, integration, detail: answer.detail };
      logger.warn('notification not confirmed: its status cannot be read', fields);
    }
    const isKeyOverdue =
      answer?.status === 'needs-key' && now() - (progress.endedAt ??= now()) >= KEY_GRACE_MS;
    // If a key was committed during the poll, the next poll reports the delivery.
    const hasNoKey = isKeyOverdue && !hasKey(this.#modules.state(), id);
    const end = endOf(hasNoKey ? withoutKey(answer) : answer, row, ageMs);
    if (end === null) return;
    const detail = end.detail.slice(0, LIMITS.detail).toWellFormed();
    const tookMs = Math.round(ageMs) + (row.attempts?.at(-1)?.tookMs ?? 0);
    report([
      {
        kind: 'outcome',
        notification: id,
        try: tries,
        result: end.result,
        status: end.status ?? 0,
        detail,
        tookMs,
        ...(answer?.obstacle !== undefined && { obstacle: answer.obstacle }),
      },
    ]);
  }

  /**
   * Asks the service for the message's status. Returns null if there is no receipt to ask about, or no integration that
   * can poll.
   */
  async #ask(
    id: string,
    row: Notification,
    { receipt }: Followed,
    cancel: Canceller,
  ): Promise<MessageStatus | null> {
    const { notifiers, state } = this.#modules;
    if (hasKey(state(), id)) return { status: 'delivered', detail: 'a key was pressed' };
    const integration = presentKey(state(), id, row);
    const { settings = '', type = '' } = integrationAt(state(), integration) ?? {};
    if (receipt === undefined) return null;
    return (await notifiers.get(type)?.poll?.({ integration, settings, receipt }, cancel)) ?? null;
  }
}

/** Whether a person has pressed a key during the call `id`. */
function hasKey({ messages }: State, id: string): boolean {
  return get(messages, id)?.hasKey === true;
}

function withoutKey({ detail }: MessageStatus): MessageStatus {
  return { status: 'undelivered', detail: `no key was pressed; ${detail}` };
}

/** Returns the current key of a notification's integration. A reload may have changed the key. */
function presentKey(
  state: State,
  id: string,
  { firing, group, integration }: Notification,
): string {
  const rows: Rows = {
    alert: (fingerprint) => get(state.alerts, fingerprint),
    group: (key) => get(state.groups, key),
  };
  const searched = { group, firing: firing.slice(0, SEARCHED_ALERTS_MAX) };
  return runToCompletion(awaitingGroups(rows, id, searched))[0]?.integration ?? integration;
}

/** Returns the final outcome that `answer` implies, or null if polling should continue. */
function endOf(
  answer: MessageStatus | null,
  { lastResult }: Notification,
  ageMs: number,
): (Pick<FinalOutcome, 'detail' | 'result'> & { readonly status?: number }) | null {
  if (answer === null) {
    const detail = 'its status cannot be read: the service gave no id, or its integration is gone';
    return { result: 'unknown', detail };
  }
  const { detail, status } = answer;
  if (status === 'delivered') {
    // Keep the HTTP status and the detail from when the service accepted the message, because scripts read them.
    const [, code, accepted] = /^accepted (\d+): (.*)/.exec(lastResult) ?? [];
    if (accepted === undefined) return { result: 'delivered', detail };
    return { result: 'delivered', status: Number(code), detail: `${accepted}; ${detail}` };
  }
  if (status === 'undelivered') {
    return { result: 'rejected', detail: `${UNDELIVERED_DETAIL}: ${detail}` };
  }
  if (ageMs < FOLLOW_MS_MAX) return null;
  return { result: 'unknown', detail: `no receipt within ten hours: ${detail}` };
}
