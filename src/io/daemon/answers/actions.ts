/**
 * Plans each answer to a notification: selects the alerts for its action, and words what the person is told afterwards.
 */

import type { AckLink } from '#base/lib/ack-links.ts';
import { capitalized } from '#base/lib/text/capitalized.ts';
import { counted } from '#base/lib/text/counted.ts';
import { durationText, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import type { AnswerAction } from '#base/ports/answers.ts';
import type { Principal } from '#base/ports/principal.ts';
import type { AnswerChannel } from '#commands/actor.ts';
import type { Command } from '#commands/command.ts';
import type { Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { matchingSilences } from '#decisions/suppressors/silence.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { isInDip } from '#fold/alerting/on-call/dips.ts';
import { acknowledge, type AckTerms } from '#service/actions/acknowledge.ts';
import type { Refusal, SelectedAlerts } from '#service/actions/action.ts';
import { close, CLOSED_MAX } from '#service/actions/close.ts';
import { escalate } from '#service/actions/escalate.ts';
import { commentCommands } from '#service/actions/note.ts';
import { unacknowledge } from '#service/actions/unacknowledge.ts';
import { ackInForce } from '#service/queries/on-call/acks.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing, get } from '#state/store/table.ts';
import { coverageOf, type Coverage } from './coverage.ts';
import { endingText, HELD_RETURN, namesText, reassignedText } from './wording.ts';

/** The most alerts that one answer silences. Each gets a silence of its own. */
const SILENCES_MAX = 100;
/** An alert needs no new silence if an existing silence lasts at least this long, as after a second press. */
const SILENCED_ENOUGH_MS = 55 * MINUTE_MS;

/** What a person is told in addition if they acknowledge an alert that somebody else has. */
const TAKE_OVER_HINTS: Readonly<Record<AnswerChannel, string>> = {
  link: 'To handle it yourself, press Take over.',
  slack: 'To handle it yourself, press Take over.',
  telegram: 'To handle it yourself, press Take over.',
  sms: 'To take over, use the link or the web interface.',
  call: 'To take over, use the web interface.',
  pushover: 'To take over, use the link or the web interface.',
};

/** Only the page of a link offers Close and notes, because that page lists the alerts that they apply to. */
export type PlannedAction = AnswerAction | 'close' | 'note';

export interface Situation extends StateAtTime {
  /** How far the cluster's wall clock is ahead of log time. */
  readonly offsetMs: number;
  readonly link: AckLink;
  readonly coverage: Coverage;
  readonly channel: AnswerChannel;
  readonly principal: Principal;
  readonly terms: AckTerms;
  readonly uuid: () => string;
}

export interface Plan {
  /** Empty if the answer has nothing to change. */
  readonly commands: readonly Command[];
  /** Returns what to tell the person, given the state after the commit. */
  readonly reply: (after: State, now: number) => Interruptible<string>;
}

/** The comment of any answer becomes a note, even if the answer itself changes nothing. */
export function* planOf(action: PlannedAction, situation: Situation): Interruptible<Plan> {
  const { coverage, principal, terms } = situation;
  const plan = yield* planOfAction(action, situation);
  const noted = select(situation, [
    ...coverage.alerts,
    ...coverage.resolved,
    ...coverage.reassigned,
  ]);
  // The fold makes a note of the comment of an acknowledgement.
  if (plan.commands.some(({ kind }) => kind === 'ack')) return plan;
  const notes = commentCommands(principal, noted, terms.comment);
  if (action !== 'note') return { ...plan, commands: [...notes, ...plan.commands] };
  if (notes.length > 0) return withText(notes, 'The note is saved. It pages nobody.');
  const why =
    terms.comment.trim() === '' ? 'write a note first' : 'this link has no alerts any more';
  return nothing(`Not saved: ${why}.`);
}

function* planOfAction(action: PlannedAction, situation: Situation): Interruptible<Plan> {
  const { alerts, ending, hasFiredAgain, hasReplaced, reassigned } = situation.coverage;
  if (action === 'note') return nothing('');
  if (alerts.length > 0 || (yield* affectsReturn(action, situation)))
    return yield* PLANS[action](situation);
  if (reassigned.length > 0)
    return nothing(
      `${reassignedText(situation.state, reassigned)} This message no longer answers for it.`,
    );
  if (hasFiredAgain)
    return nothing(
      'This alert has resolved and fired again. If you have no newer message to answer, use the web interface.',
    );
  if (hasReplaced) return nothing('An edit has replaced this alert. Try again in a moment.');
  const ended =
    ending === 'resolved' ? 'This has already resolved.' : endingText(situation.coverage);
  return nothing(ended + newerWarning(situation.coverage));
}

/** Whether the action changes what happens if a resolved alert of the notification fires again. */
function* affectsReturn(
  action: PlannedAction,
  { coverage, now, state }: Situation,
): Interruptible<boolean> {
  if (action === 'acknowledge' || action === 'take') return coverage.inDip.length > 0;
  if (action === 'close') return false;
  if (action === 'silence') return coverage.resolved.length > 0;
  for (const each of coverage.resolved) {
    if (isInDip(get(state.alerts, each), coverage.before, now)) return true;
    yield;
  }
  return false;
}

const PLANS: Readonly<
  Record<Exclude<PlannedAction, 'note'>, (situation: Situation) => Interruptible<Plan>>
> = {
  acknowledge: planAcknowledge,
  take: planTake,
  unacknowledge: planUnacknowledge,
  escalate: planEscalate,
  silence: planSilence,
  close: planClose,
};

function select(
  { coverage, localTimeIn, now, state }: Situation,
  alerts: readonly string[],
): SelectedAlerts {
  return { state, now, localTimeIn, alerts, before: coverage.before };
}

function* planAcknowledge(situation: Situation): Interruptible<Plan> {
  const { channel, coverage, link, principal, state, terms } = situation;
  const { alerts, inDip } = coverage;
  const { author } = principal;
  const selected: string[] = [];
  // A bare answer, such as the reply to a later bundle, must not undo "until 09:00".
  const isBare = terms.durationMs === null && terms.comment === '' && terms.take !== true;
  for (const each of [...alerts, ...inDip]) {
    if (!isBare || ackInForce(state, situation.now, each)?.outlastsDips !== true)
      selected.push(each);
    yield;
  }
  const planned = acknowledge(principal, select(situation, selected), terms);
  if (!planned.ok) return nothing(refusalText(planned));
  return {
    commands: planned.commands,
    *reply(after, now) {
      // Read the authors after the commit, because another person may have been quicker.
      const authors = yield* authorsOf(after, now, alerts);
      const others = authors.filter((each) => each !== author);
      // A hold may have taken the newer alerts.
      const covered = yield* coverageOf(after, now, link);
      const warning = newerWarning(covered);
      const onReturn = covered.isReturnHeld
        ? HELD_RETURN
        : 'If it fires again, people are paged again.';
      const ended =
        covered.ending !== 'resolved' && covered.ending !== 'unknown'
          ? endingText(covered)
          : 'This has just resolved.';
      if (authors.length === 0) return `${ended} ${onReturn}${warning}`;
      if (others.length === 0) return `Acknowledged by ${namesText([author])}.${warning}`;
      return others.length === authors.length
        ? `Already acknowledged by ${namesText(others)}. ${TAKE_OVER_HINTS[channel]}${warning}`
        : `Acknowledged by ${namesText([author, ...others])}.${warning}`;
    },
  };
}

/** Acknowledges the alerts, also if they have another author. The person's own comments and durations are kept. */
function* planTake(situation: Situation): Interruptible<Plan> {
  const { coverage, now, principal, state } = situation;
  const { author } = principal;
  const alerts: string[] = [];
  for (const each of coverage.alerts) {
    const ack = ackInForce(state, now, each);
    if (ack?.author !== author || ack.isHeld === true) alerts.push(each);
    yield;
  }
  if (alerts.length === 0 && coverage.alerts.length > 0)
    return nothing(`You have already acknowledged this.${newerWarning(coverage)}`);
  const former = (yield* authorsOf(state, now, alerts)).filter((each) => each !== author);
  const terms = { ...situation.terms, take: true };
  const plan = yield* planAcknowledge({ ...situation, terms, coverage: { ...coverage, alerts } });
  if (former.length === 0 || plan.commands.length === 0) return plan;
  return {
    commands: plan.commands,
    *reply(after, at) {
      const warning = newerWarning(yield* coverageOf(after, at, situation.link));
      return `Taken over by ${namesText([author])} from ${namesText(former)}.${warning}`;
    },
  };
}

function* planUnacknowledge(situation: Situation): Interruptible<Plan> {
  const { coverage, principal } = situation;
  const covered = [...coverage.alerts, ...coverage.resolved];
  const planned = yield* unacknowledge(principal, select(situation, covered));
  if (planned.ok) return withText(planned.commands, 'The acknowledgement is withdrawn.');
  const isUnacknowledged = planned.code === 'not-found';
  return nothing(isUnacknowledged ? 'Nobody has acknowledged this.' : refusalText(planned));
}

function* planEscalate(situation: Situation): Interruptible<Plan> {
  const { coverage, now, principal } = situation;
  const covered = [...coverage.alerts, ...coverage.resolved];
  const next = yield* escalate(principal, select(situation, covered));
  if (!next.ok) return nothing(refusalText(next));
  const { commands } = next;
  if (next.steps.length > 0) return withText(commands, `Escalated to ${namesText(next.notifies)}.`);
  const leftMs = next.dipEndsAt - now;
  const within = durationText(leftMs < MINUTE_MS ? leftMs : leftMs - (leftMs % MINUTE_MS));
  const lead =
    coverage.alerts.length === 0
      ? 'This is not firing, so nobody is paged now. If it fires'
      : 'Nobody is paged now: the firing alerts cannot be escalated. If a resolved alert fires';
  return withText(commands, `${lead} again within ${within}, it escalates at once.`);
}

function* planSilence(situation: Situation): Interruptible<Plan> {
  const { coverage, now, offsetMs, principal, state, uuid } = situation;
  if (coverage.alerts.length > SILENCES_MAX) {
    return nothing(
      `Not silenced: the limit is ${SILENCES_MAX} alerts, and this covers ${coverage.alerts.length}. Create a silence in the web interface.`,
    );
  }
  const covered = [...coverage.alerts, ...coverage.resolved];
  const alerts = covered.slice(0, SILENCES_MAX);
  const limitWarning =
    covered.length === alerts.length
      ? ''
      : ` This does not cover ${counted(covered.length - alerts.length, 'resolved alert')}, because the limit is ${SILENCES_MAX} alerts.`;
  const silences = yield* matchingSilences(state.silences, now);
  const commands: Command[] = [];
  const authors: string[] = [];
  for (const fingerprint of alerts) {
    const { labels } = existing(state.alerts, fingerprint);
    yield* silences.lookInto(labels);
    const lasting = silences
      .of(labels)
      .find(([, each]) =>
        [now, now + SILENCED_ENOUGH_MS].every((at) => silenceStatus(each, at) === 'active'),
      );
    if (lasting !== undefined) {
      authors.push(lasting[1].createdBy);
      continue;
    }
    commands.push({
      kind: 'silence',
      id: '',
      freshId: uuid(),
      matchers: matchersOf(labels),
      startsAt: now + offsetMs,
      endsAt: now + offsetMs + HOUR_MS,
      createdBy: principal.author,
      comment: 'Silenced for an hour from a notification',
      annotations: [],
      actor: principal.actor,
    });
  }
  if (commands.length === 0)
    return nothing(`Already silenced by ${namesText(authors)}.${limitWarning}`);
  return withText(commands, `Silenced for 1 hour.${limitWarning}${newerWarning(coverage)}`);
}

function* planClose(situation: Situation): Interruptible<Plan> {
  const { coverage, principal } = situation;
  const planned = yield* close(principal, select(situation, coverage.alerts));
  if ('count' in planned)
    return nothing(
      `Not closed: the limit is ${CLOSED_MAX} alerts, and this covers ${planned.count}.`,
    );
  if (!planned.ok && planned.code === 'conflict')
    return nothing('Not closed: these alerts end only when their source resolves them.');
  if (!planned.ok) return nothing(refusalText(planned));
  const { commands } = planned;
  const rest = planned.answer.notClosedCount;
  const restWarning =
    rest === 0
      ? ''
      : ` ${counted(rest, 'other alert goes', 'other alerts go')} on firing, because a person cannot close an alert of that kind.`;
  const text = `${namesText([principal.author])} has closed ${counted(commands.length, 'alert')}.`;
  return withText(commands, text + restWarning + newerWarning(coverage));
}

function matchersOf(labels: Labels): readonly Matcher[] {
  return labels.flatMap((name, i) =>
    i % 2 === 0 ? [{ name, op: '=' as const, value: labels[i + 1] ?? '' }] : [],
  );
}

function* authorsOf(state: State, now: number, alerts: readonly string[]): Interruptible<string[]> {
  const authors = new Set<string>();
  for (const each of alerts) {
    const author = ackInForce(state, now, each)?.author;
    if (author !== undefined) authors.add(author);
    yield;
  }
  return [...authors];
}

function newerWarning({ isEscalating, newer, othersInBundle }: Coverage): string {
  if (othersInBundle > 0) {
    const others = counted(othersInBundle + newer, 'other alert keeps', 'other alerts keep');
    return ` ${others} escalating. The link and the web interface list them.`;
  }
  if (newer === 0) return '';
  const escalation = isEscalating ? ', so the escalation goes on' : '';
  return ` This does not cover ${counted(newer, 'newer alert')} of the group${escalation}.`;
}

/** Words the refusal of an action as a reply to a person. */
export function refusalText({ code, message }: Refusal): string {
  if (code === 'forbidden') return `Nothing changed: ${message}.`;
  return `${capitalized(message)}.`;
}

function withText(commands: readonly Command[], text: string): Plan {
  return {
    commands,
    *reply() {
      yield;
      return text;
    },
  };
}

function nothing(text: string): Plan {
  return withText([], text);
}
