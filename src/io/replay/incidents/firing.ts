/**
 * Defines the record of a firing, with what people did about it. If the alert returns from a dip, the same record takes
 * the new firing too, so one record stands for `1 + dips` firings. Times are epoch milliseconds.
 */

import { alertTitle } from '#base/lib/text/alert-title.ts';
import { ENDINGS_BY_CAUSE } from '#base/lib/text/endings.ts';
import type { IncidentAddress } from '#base/lib/text/incident-id.ts';
import { isTestSummary } from '#base/lib/text/test-page.ts';
import { DAY_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { alertTexts } from '#base/template/alert-texts.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import type { IncidentRow } from '#service/api/incidents.ts';
import type { CheckAlert } from '#service/queries/checks/graph-content.ts';
import type { ResolvedCause } from '#state/transitions.ts';
import type { AlertTexts } from '#views/views.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import type { SentPage } from './sent-pages.ts';

/** The most pages of one firing. The firing keeps its first pages. */
export const PAGES_MAX = 1_000;
/** A message that tells of an alert's end may be sent this long after that end. */
const AFTER_END_MS = DAY_MS;

export interface Firing {
  /** If an edit has replaced the alert, the firing goes on with the fingerprint and the labels of the successor. */
  fingerprint: string;
  labels: Labels;
  /** The fingerprint with which the alert fired, followed by the fingerprints that edits have given it. */
  readonly fingerprints: [string, ...string[]];
  /** The annotations with which the alert last fired. They may be templates, which {@link textsOf} renders. */
  source: Pick<AlertTexts, 'annotations' | 'value'>;
  /** What the check of the alert saw when the firing began. Only a reading with `wantsOrigins` sets it. */
  origin?: CheckAlert;
  /** When the alert fired. For a carried firing, it is the earliest time that is known. */
  readonly startedAt: number;
  /**
   * When the alert could first page, and the time to acknowledge begins. That is `startedAt`, unless the alert was muted
   * at first. Null if the alert has been muted throughout.
   */
  timedFrom: number | null;
  /** When the reading first met the firing. It differs from `startedAt` only if the firing comes from a state. */
  readonly seenAt: number;
  /**
   * Whether the firing began before the range or in an unknown part, or continues another alert that is not listed.
   * Pages and notes from before are then missing.
   */
  readonly isCarried: boolean;
  /** Null while the alert fires. The cause `unknown` means that the record is lost; `at` is then the last known time. */
  end: { readonly at: number; readonly cause: ResolvedCause | 'unknown' } | null;
  /** Who has closed the alert, if its last end was a close that may leave the problem. */
  closedBy?: string | undefined;
  /** How often the alert has resolved briefly and returned. */
  dips: number;
  /** The names of the policies on the alert's routes when it fired, followed by the policies to which it was reassigned. */
  readonly policies: string[];
  /**
   * Whether the firing began or joined an escalation of high urgency, or a hold of such a policy took it. The review
   * counts exactly these firings. It is false for a carried firing, and for a test page.
   */
  isUrgent: boolean;
  /** Whether a hold took the alert before any person had acknowledged it. */
  isHeld: boolean;
  /** The first acknowledgement by a person; null if there was none. */
  acknowledged: { readonly at: number; readonly by: string } | null;
  /** The author of the last acknowledgement, also of a hold; null if there was none. */
  lastOwner: string | null;
  /** The pages that listed the alert and were not rejected, oldest first. Several firings may share a page. */
  pages: SentPage[];
  /** The notes and the comments of answers, oldest first. */
  notes: FiringNote[];
  /** The reassignments, oldest first. */
  readonly reassignments: Reassignment[];
}

interface Reassignment {
  readonly at: number;
  readonly policy: string;
  /** Whether this reassignment added the policy to the firing's `policies`. */
  readonly isNewPolicy: boolean;
  /** When a person first acknowledged after this reassignment and before the next; null if nobody did. */
  acknowledgedAt: number | null;
}

export type FiringNote = Pick<EventOf<'noted'>, 'actor' | 'at' | 'author' | 'fingerprint' | 'text'>;

export function isTestPage(labels: Labels, summary: string): boolean {
  return labelValue(labels, 'alertname') === PAGE_ALERT_NAME && isTestSummary(summary);
}

/** Returns how a firing was first answered. */
export function answerOf({
  acknowledged,
  isHeld,
}: Pick<Firing, 'acknowledged' | 'isHeld'>): IncidentRow['answer'] {
  if (isHeld) return 'held';
  return acknowledged === null ? 'unanswered' : 'acknowledged';
}

/** Returns the time from the firing to the end, or null if the alert still fires or its end is unknown. */
export function durationMsOf({ end, startedAt }: Pick<Firing, 'end' | 'startedAt'>): number | null {
  return end === null || end.cause === 'unknown' ? null : Math.max(0, end.at - startedAt);
}

/** Renders the texts of a firing. That is slow for templates, so call it only for firings that are shown or searched. */
export function textsOf({
  labels,
  source,
}: Firing): Readonly<Record<'title' | 'summary' | 'description', string>> {
  const texts = alertTexts({ ...source, labels });
  const { description = '', summary = '' } = texts;
  return { title: alertTitle(labels, texts), summary, description };
}

/** Returns the word for an ending, such as `resolved` or `expired`. */
export function endingOf(cause: NonNullable<Firing['end']>['cause']): string {
  return cause === 'replaced' || cause === 'unknown' ? cause : ENDINGS_BY_CAUSE[cause];
}

/** Returns how far a firing is from the minute of an address, or Infinity if the address cannot mean that firing. */
export function fitOf(
  { end, fingerprints, seenAt }: Firing,
  { at, fingerprint }: IncidentAddress,
): number {
  if (!fingerprints.includes(fingerprint) || seenAt >= at + 2 * MINUTE_MS) return Infinity;
  // The clock of a message may be a moment behind the log.
  if (seenAt >= at + MINUTE_MS) return 1;
  const endedBeforeMs = at - (end?.at ?? Infinity);
  if (endedBeforeMs <= 0) return 0;
  return endedBeforeMs <= AFTER_END_MS ? 1 + endedBeforeMs : Infinity;
}
