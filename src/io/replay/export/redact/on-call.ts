/** People, schedules, policies, acknowledgements and escalations with pseudonyms: in the file, in commands and in rows. */

import type { Receiver } from '../../../../commands/config.ts';
import type { EscalationChange, Flush, Verdict } from '../../../../commands/decisions.ts';
import { matcherText } from '../../../../commands/matchers.ts';
import type { EscalationPolicy, OnCallSchedule } from '../../../../commands/on-call.ts';
import type { SetOverride } from '../../../../commands/overrides.ts';
import type { Group } from '../../../../projections/state.ts';
import type { CalendarLink } from '../../../../projections/tables/calendar-links.ts';
import type { OnCallContext } from '../../../../projections/tables/notifications.ts';
import { durationText } from '../../../lib/time/durations.ts';
import type { Pseudonyms } from './pseudonyms.ts';
import type { Words } from './words.ts';

export function scheduleOf({ name, rotations, zone }: OnCallSchedule, names: Pseudonyms): object {
  const local = (at: number): string => new Date(at).toISOString().slice(0, 19);
  return {
    name: names.of('schedule', name),
    location: zone,
    rotations: rotations.map(({ activeIntervals, end, muteIntervals, people, shiftMs, start }) => ({
      people: people.map((person) => names.of('person', person)),
      start: local(start),
      end: end === null ? undefined : local(end),
      shift: durationText(shiftMs),
      mute_time_intervals: muteIntervals.map((each) => names.of('interval', each)),
      active_time_intervals: activeIntervals.map((each) => names.of('interval', each)),
    })),
  };
}

export function policyOf(
  { name, resumeWithinMs, steps }: EscalationPolicy,
  names: Pseudonyms,
): object {
  return {
    name: names.of('escalation', name),
    resume_within: resumeWithinMs === undefined ? undefined : durationText(resumeWithinMs),
    steps: steps.map(({ notify, waitMs }) => ({
      notify: notify.map((each) => names.of('receiver', each)),
      wait: waitMs === null ? undefined : durationText(waitMs),
    })),
  };
}

/** The keys of a receiver or person that promise something. */
export function promisesOf(
  { digest, fallback, isPerson, resolvesAlways }: Receiver,
  { names, patterns }: Words,
): object {
  const except = digest?.except.map((matcher) => matcherText(patterns.matcher(matcher))) ?? [];
  const contract = resolvesAlways === true ? 'always' : 'unless_muted';
  return {
    deliver_within: fallback && durationText(fallback.afterMs),
    fallback: fallback && names.of('receiver', fallback.receiver),
    resolved_contract: resolvesAlways === isPerson ? undefined : contract,
    digest: digest && {
      limit: digest.limit,
      per: durationText(digest.perMs),
      except: except.length === 0 ? undefined : except,
    },
  };
}

export function ackIn<Ack extends { readonly author: string; readonly comment: string }>(
  ack: Ack,
  names: Pseudonyms,
): Ack {
  return {
    ...ack,
    author: names.of('person', ack.author),
    comment: names.of('comment', ack.comment),
  };
}

export function overrideIn<Override extends Pick<SetOverride, 'author' | 'comment' | 'person'>>(
  override: Override,
  names: Pseudonyms,
): Override {
  return { ...ackIn(override, names), person: names.of('person', override.person) };
}

export function calendarLinkIn<Link extends Omit<CalendarLink, 'at'>>(
  link: Link,
  names: Pseudonyms,
): Link {
  const person = link.person === null ? null : names.of('person', link.person);
  return { ...ackIn(link, names), schedule: names.of('schedule', link.schedule), person };
}

function viaIn<Via extends { readonly schedule: string | null }>(via: Via, names: Pseudonyms): Via {
  return { ...via, schedule: via.schedule === null ? null : names.of('schedule', via.schedule) };
}

export function verdictIn(verdict: Verdict, names: Pseudonyms): Verdict {
  const { fallbackFor, integration, reason, via } = verdict;
  return {
    ...verdict,
    // That verdict names a policy.
    integration:
      reason === 'nobody is on call'
        ? names.of('escalation', integration)
        : names.integration(integration),
    ...(via && { via: viaIn(via, names) }),
    ...(fallbackFor !== undefined && { fallbackFor: names.integration(fallbackFor) }),
  };
}

export function escalationIn<Running extends NonNullable<EscalationChange['next']>>(
  running: Running,
  names: Pseudonyms,
): Running {
  return {
    ...running,
    name: names.of('escalation', running.name),
    reached: running.reached.map((reach) => ({
      ...viaIn(reach, names),
      integration: names.integration(reach.integration),
    })),
  };
}

/** The alerts of a decision, a digest or a delivery. */
export function contentIn<Content extends Pick<Flush, 'firing' | 'resolved'>>(
  content: Content,
  names: Pseudonyms,
): Content {
  const print = (key: string): string => names.fingerprint(key);
  return { ...content, firing: content.firing.map(print), resolved: content.resolved.map(print) };
}

/** The parts that escalations and promises add to a group. */
export function groupPartsIn(
  { deadlines, departed, escalation, fallbacks, held, pausedDeadlines }: Group,
  names: Pseudonyms,
): Partial<Group> {
  const prints = (all: readonly string[]): readonly string[] =>
    all.map((key) => names.fingerprint(key));
  const byKey = <Row>(record: Readonly<Record<string, Row>>, rowIn: (row: Row) => Row) =>
    Object.fromEntries(
      Object.entries(record).map(([key, row]) => [names.integration(key), rowIn(row)]),
    );
  return {
    ...(escalation && {
      escalation: { ...escalationIn(escalation, names), alerts: prints(escalation.alerts) },
    }),
    ...(deadlines && { deadlines: byKey(deadlines, (at) => at) }),
    ...(pausedDeadlines && { pausedDeadlines: byKey(pausedDeadlines, (row) => row) }),
    ...(fallbacks && {
      fallbacks: byKey(fallbacks, (row) => ({
        ...row,
        standsFor: names.integration(row.standsFor),
      })),
    }),
    ...(held && {
      held: byKey(held, ({ alerts, sent }) => ({
        alerts: prints(alerts),
        ...(sent && { sent: contentIn(sent, names) }),
      })),
    }),
    ...(departed && { departed: prints(departed) }),
  };
}

export function contextIn(context: OnCallContext, names: Pseudonyms): OnCallContext {
  const { acknowledged, escalation, fallbackFor, person, schedule } = context;
  return {
    ...context,
    ...(escalation !== undefined && { escalation: names.of('escalation', escalation) }),
    ...(schedule !== undefined && { schedule: names.of('schedule', schedule) }),
    ...(person !== undefined && { person: names.of('person', person) }),
    ...(fallbackFor !== undefined && { fallbackFor: names.integration(fallbackFor) }),
    ...(acknowledged && {
      acknowledged: acknowledged.map(
        ([key, author]) => [names.fingerprint(key), names.of('person', author)] as const,
      ),
    }),
  };
}
