/**
 * Computes the annex of an event: facts from the state that the journal stores beside the event. With their annexes,
 * pages, acknowledgements and firings can be read without any table, and even from the thin file of a storm.
 */

import { alertTexts } from '#base/template/alert-texts.ts';
import { SOURCE_KINDS } from '#commands/config/kinds.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { matchingSilences } from '#decisions/suppressors/silence.ts';
import { valueOf } from '#fold/alerting/alerts/values.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import { policyOfGroup } from '#fold/alerting/on-call/directory.ts';
import type { PairedIntegration } from '#fold/alerting/reload/pairing.ts';
import { pairingSince } from '#fold/alerting/reload/renames.ts';
import type { Story } from '#service/api/stories.ts';
import { evaluationOfAlert } from '#service/queries/checks/evaluations.ts';
import type { State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { checkOfAlert } from '#views/conditions/check-of-alert.ts';
import { waitingAlertOf } from '#views/sources/registry.ts';
import type { StateView } from '#views/sources/source.ts';
import { breachWords, type BreachWords } from '../checks/breach-words.ts';
import { zoneOfPerson } from '../messages/nights.ts';
import { isPageOf } from '../messages/pages.ts';
import type { EventOf, TimelineEvent } from '../timeline/timeline-event.ts';

export interface Annex {
  /**
   * For a firing or a deferral: the breach that led to it, which began `lastedMs` earlier. The journal may have left out
   * the event of that breach.
   */
  readonly breach?: BreachWords & { readonly lastedMs: number };
  /** For the firing of an expression check: the values with which it fired. */
  readonly whenFired?: Story['whenFired'];
  /** For a firing: the policies on the routes of the alert. */
  readonly policies?: readonly { readonly name: string; readonly urgency?: 'low' | undefined }[];
  /** For a firing: present if the alert returns from a dip to a paused escalation or a suspended acknowledgement. */
  readonly isAfterDip?: true;
  /** For an acknowledgement or a resolution: when the alert had started. */
  readonly startsAt?: number;
  /** For the acknowledgement of a hold: present if a silence mutes the alert, which would then have paged nobody. */
  readonly isSilenced?: true;
  readonly page?: AnnexPage;
  /** For a reload or a changed definition: what it has renamed or removed. Masked settings may not show that. */
  readonly renames?: StoredRenames;
}

interface StoredRenames {
  readonly receivers: readonly (readonly [string, string])[];
  readonly schedules: readonly (readonly [string, string])[];
  /** Absent if no policy was renamed. */
  readonly policies?: readonly (readonly [string, string])[];
  readonly integrations: readonly (readonly [string, PairedIntegration | null])[];
}

/** A notification that is meant to interrupt a person, because of a firing alert. */
export interface AnnexPage {
  readonly person: string;
  /** The time zone of the person's nights. */
  readonly zone: string;
  readonly reason: string;
  readonly policy?: string | undefined;
  readonly schedule?: string | undefined;
  /** The first firing alerts. The event has the fingerprints of all alerts. */
  readonly alerts: readonly PagedAlert[];
}

interface PagedAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly summary: string;
}

/** The most alerts that a page names with their labels. */
const PAGED_ALERTS_MAX = 5;

/** Returns the annex of an event, or undefined if it has none. `view` has the state after the entry. */
export function* annexOf(
  event: TimelineEvent,
  before: State,
  view: StateView,
): Interruptible<Annex | undefined> {
  const { state } = view;
  switch (event.what) {
    case 'firing': {
      const { at, check, fingerprint, labels } = event;
      const whenFired = check === null ? undefined : yield* valuesOf(labels, view, at);
      const policies = policiesOf(state, fingerprint);
      const breach = breachBefore(event, { ...view, state: before });
      if (policies.length === 0)
        return (whenFired ?? breach) && { whenFired, ...(breach && { breach }) };
      const dip = get(before.alerts, fingerprint)?.dip;
      const isAfterDip = Math.max(dip?.awaitedUntil ?? 0, dip?.suspended?.until ?? 0) > at;
      return { whenFired, policies, ...(isAfterDip && { isAfterDip }), ...(breach && { breach }) };
    }
    case 'deferred': {
      const breach = breachBefore(event, { ...view, state: before });
      return breach && { breach };
    }
    case 'ack':
    case 'resolved': {
      const alert = get(state.alerts, event.fingerprint);
      const isSilenced =
        event.what === 'ack' && event.isHeld && (yield* hasSilence(state, event.labels, event.at));
      return alert && { startsAt: alert.startsAt, ...(isSilenced && { isSilenced }) };
    }
    case 'accepted':
    case 'outcome': {
      const page = pageOf(event, before, state);
      return page && { page };
    }
    case 'config':
    case 'definition':
      return yield* renamesOf(event, before, state);
    default:
      return undefined;
  }
}

/** Returns the policies on the routes of an alert. It runs for each alert of a storm, where `flatMap` would be slow. */
function policiesOf(state: State, fingerprint: string): NonNullable<Annex['policies']> {
  const policies = [];
  for (const key of get(state.alerts, fingerprint)?.groups ?? []) {
    const group = get(state.groups, key);
    const policy = group && policyOfGroup(state, group);
    if (policy !== undefined) policies.push({ name: policy.name, urgency: policy.urgency });
  }
  return policies;
}

/** Returns the breach with which an alert fires or is deferred, or undefined if the alert was not in breach before the entry. */
function breachBefore(event: EventOf<'deferred' | 'firing'>, before: StateView): Annex['breach'] {
  const { at, check, labels } = event;
  const waiting = check === null || 'intake' in event ? undefined : waitingAlertOf(before, labels);
  if (waiting?.kind !== 'plain' && waiting?.kind !== 'expression' && waiting?.kind !== 'rule')
    return undefined;
  const words = breachWords(
    checkOfAlert(before.state.config?.command.config, labels),
    waiting.value,
  );
  return { ...words, lastedMs: at - waiting.since };
}

/** Returns the event with which the breach of a firing or a deferral began, or undefined if the annex has no breach. */
export function breachEventOf(
  { at, check, index, labels }: EventOf<'deferred' | 'firing'>,
  annex: Annex | undefined,
): EventOf<'breach'> | undefined {
  if (annex?.breach === undefined || check === null) return undefined;
  const { lastedMs, ...words } = annex.breach;
  const about = { check, series: labelValue(labels, 'series'), labels };
  return { index, at: at - lastedMs, what: 'breach', ...about, ...words, firesAt: at };
}

function* hasSilence({ silences }: State, labels: Labels, at: number): Interruptible<boolean> {
  const matching = yield* matchingSilences(silences, at);
  yield* matching.lookInto(labels);
  return matching.of(labels).some(([, silence]) => silenceStatus(silence, at) === 'active');
}

/** For each configuration, the event that has its renames. One entry may change a thousand definitions. */
const RENAMES = new WeakMap<
  object,
  { readonly event: TimelineEvent; readonly annex: Annex | undefined }
>();

/** Returns the renames of an entry for the first event that asks, and undefined for its other events. */
function* renamesOf(
  event: EventOf<'config' | 'definition'>,
  before: State,
  state: State,
): Interruptible<Annex | undefined> {
  if (state.config === null || (event.what === 'definition' && SOURCE_KINDS.includes(event.kind)))
    return undefined;
  const known = RENAMES.get(state.config);
  if (known !== undefined) return isSameData(known.event, event) ? known.annex : undefined;
  const { integrations, policies, receivers, schedules } = yield* pairingSince(
    state,
    before.config?.command.config,
  );
  const renames = {
    receivers: [...receivers],
    schedules: [...schedules],
    ...(policies.size > 0 && { policies: [...policies] }),
    integrations: [...integrations],
  };
  const count = integrations.size + policies.size + receivers.size + schedules.size;
  const annex = count === 0 ? undefined : { renames };
  RENAMES.set(state.config, { event, annex });
  return annex;
}

/** Returns the values of the expression check that raises an alert, or undefined if no expression check raises it. */
export function* valuesOf(
  labels: Labels,
  view: StateView,
  at: number,
): Interruptible<Story['whenFired']> {
  const { state } = view;
  if (state.config?.command.config.expressionChecks === undefined) return undefined;
  return (yield* evaluationOfAlert(state, labels, at, (name) => view.seriesId(name))) ?? undefined;
}

/** Returns the page that an attempt has ended with. Returns undefined for other messages, and if the attempt is retried. */
function pageOf(
  event: EventOf<'accepted' | 'outcome'>,
  before: State,
  state: State,
): AnnexPage | undefined {
  const row = get(state.notifications, event.notification);
  const { escalation: policy, person, schedule } = row?.onCall ?? {};
  if (row === undefined || person === undefined || !isPageOf(row, event.firing)) return undefined;
  if ('result' in event && event.result === 'retry') return undefined;
  const alerts = event.firing.slice(0, PAGED_ALERTS_MAX).flatMap((fingerprint) => {
    const alert = get(state.alerts, fingerprint) ?? get(before.alerts, fingerprint);
    if (alert === undefined) return [];
    const { labels } = alert;
    const annotations = ['summary', labelValue(alert.annotations, 'summary')];
    const { summary = '' } = alertTexts({ annotations, labels, value: valueOf(state, alert) });
    return [{ fingerprint, labels, summary }];
  });
  const zone = zoneOfPerson(state.config?.command.config, person, schedule);
  return { person, zone, reason: row.reason, policy, schedule, alerts };
}
