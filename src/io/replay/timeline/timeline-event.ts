/**
 * One line of the time line: what happened at one index, in all its fields. The table shows some of
 * them, JSON all.
 *
 * Promise: nothing here is a secret that the configuration holds. Times are epoch milliseconds in
 * fields called `at` or `…At`.
 */

import type { Actor } from '../../../commands/actor.ts';
import type { AdminAction } from '../../../commands/admin.ts';
import type { Muted, Reason } from '../../../commands/decisions.ts';
import type { Outcome } from '../../../commands/delivery.ts';
import type { Labels } from '../../../commands/labels.ts';
import type { Matcher } from '../../../commands/matchers.ts';
import type { AlertLimit, GivenUp, ResolvedCause } from '../../../projections/transitions.ts';
import type { UnknownCause } from '../recording/unknown.ts';

/** Every kind of event, with its fields. */
export type TimelineEvent = Place &
  (
    | Leader
    | Gap
    | Lost
    | Interval
    | Config
    | AdminRequest
    | SilenceSet
    | SilenceOver
    | Breach
    | Recovered
    | Deferred
    | Firing
    | Resolved
    | Dropped
    | Decision
    | Attempt
    | Outcomes
    | Replaced
    | Ignored
    | Damage
    | Unreadable
    | StateTaken
  );

export interface Place {
  readonly index: number;
  readonly at: number;
  /** Set where the state is not known: this was recorded, and whether it took effect is not known. */
  readonly effectUnknown?: true;
}

/** A node began to lead. */
interface Leader {
  readonly what: 'leader';
  readonly node: string;
  readonly term: number;
  /** The last sign of a leader before it; 0 in an empty log. */
  readonly previousAt: number;
  /** How long there was no leader. */
  readonly leaderlessMs: number;
}

/** No node listened, or the state is unknown. */
interface Gap {
  readonly what: 'gap';
  readonly cause: 'nobody listened' | UnknownCause;
  readonly quietMs: number;
  /** The missing entries; both 0 when none are, `missingTo` null where nobody knows. */
  readonly missingFrom: number;
  readonly missingTo: number | null;
  /** The first entry whose effects are known again; null when none are, or nothing was lost. */
  readonly knownFrom: number | null;
  /** The time of the snapshot that gives the state again; 0 when there is none. */
  readonly knownAt: number;
}

/** Readings that a member got are not in the log, so checks did not use them. */
interface Lost {
  readonly what: 'lost';
  readonly node: string;
  /** So many milliseconds up to the entry. */
  readonly withinMs: number;
  readonly count: number;
  readonly losses: readonly { readonly reason: string; readonly count: number }[];
}

/** A time interval of the configuration, which may mute routes, begins or ends. */
interface Interval {
  readonly what: 'interval';
  readonly name: string;
  readonly state: 'begins' | 'ends';
}

/** The authenticated actor; null if unknown, as in the logs of earlier builds. */
interface ByActor {
  readonly actor: Actor | null;
}

/** What an administrator asked for outside of the log. */
interface AdminRequest extends ByActor {
  readonly what: 'admin';
  readonly action: AdminAction;
  readonly subject: string;
  readonly detail: string;
}

interface Config extends ByActor {
  readonly what: 'config';
  readonly origin: string;
  readonly checks: number;
  readonly receivers: number;
  readonly routes: number;
  readonly inhibitRules: number;
  readonly timeIntervals: number;
  readonly monitors: number;
  /** What is different from the one before, in sentences; null where that one is not known. */
  readonly changes: readonly string[] | null;
}

interface SilenceSet extends ByActor {
  readonly what: 'silence';
  readonly id: string;
  /** The silence that it edits or replaces; null for a new one. */
  readonly edits: string | null;
  readonly matchers: readonly Matcher[];
  readonly startsAt: number;
  readonly endsAt: number;
  /** The name that the client gives; `actor` is the authenticated one. */
  readonly createdBy: string;
  readonly comment: string;
}

interface SilenceOver {
  readonly what: 'expired';
  readonly id: string;
  readonly cause: 'its time was over' | 'by hand' | 'replaced';
  readonly matchers: readonly Matcher[];
  /** Of the silence, not of whoever ended it. */
  readonly createdBy: string;
  /** Absent if the silence ended at its scheduled time, which has no actor. */
  readonly actor?: Actor | null;
}

interface Breach {
  readonly what: 'breach';
  readonly check: string;
  readonly series: string;
  /** The reading that crossed; null when the crossing is that there was none. */
  readonly value: number | null;
  /** The condition in words: `above 90`. */
  readonly condition: string;
  /** When the alert fires if the breach lasts. */
  readonly firesAt: number;
  /** The labels of the alert that it may become. */
  readonly labels: Labels;
}

/** A breach that ended before its alert fired. */
interface Recovered {
  readonly what: 'recovered';
  readonly check: string;
  readonly series: string;
  readonly labels: Labels;
}

/** A breach that has lasted, and whose alert waits for room. */
interface Deferred {
  readonly what: 'deferred';
  readonly check: string;
  readonly series: string;
  readonly labels: Labels;
  readonly limit: AlertLimit;
}

interface Firing {
  readonly what: 'firing';
  readonly fingerprint: string;
  readonly labels: Labels;
  /** The name of its check; null for a pushed alert. */
  readonly check: string | null;
  /** The reading that began the breach; null for a pushed alert, and where the breach is that there was none. */
  readonly value: number | null;
  /** Who pushed it; null for the alert of a check. */
  readonly pushedBy: string | null;
  /** When it began, as its sender says. */
  readonly startsAt: number;
  /** As they are stored: those of a check are templates. */
  readonly annotations: Labels;
  readonly generatorUrl: string;
}

interface Resolved {
  readonly what: 'resolved';
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly cause: ResolvedCause;
  /** Who pushed its end; null for every other cause. */
  readonly pushedBy: string | null;
}

/** A resolved alert left a group although an integration has not accepted its end. */
interface Dropped {
  readonly what: 'dropped';
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly group: string;
  readonly receiver: string;
}

/** What was decided about one integration of one group. */
interface Decision {
  readonly what: 'notify' | 'withhold';
  readonly integration: string;
  readonly reason: Reason | 'the receiver has no integrations';
  /** The notification that is owed from here on; null when it is withheld, or its id is not known. */
  readonly notification: string | null;
  /** The key of the group, with the place of its route in front. */
  readonly group: string;
  readonly tickAt: number;
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  readonly muted: readonly Muted[];
}

/** To whom an attempt or an outcome belongs; empty where the state is not known. */
interface OfNotification {
  readonly notification: string;
  readonly integration: string;
  readonly group: string;
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
}

interface Attempt extends OfNotification {
  readonly what: 'attempt';
  readonly try: number;
  readonly node: string;
  /** Whether the receiver may have got the same before: an earlier try ended without an answer. */
  readonly possibleDuplicate: boolean;
  /** What its idempotency key is made of: the notification, or the one that it repeats. */
  readonly key: string;
}

interface Outcomes extends OfNotification {
  readonly what: 'outcome';
  readonly try: number;
  readonly result: Outcome['result'];
  readonly status: number;
  readonly detail: string;
  readonly tookMs: number;
  /** When the next try is due; 0 when there is none. */
  readonly nextTryAt: number;
}

/** A notification was given up before it was delivered. */
interface Replaced extends OfNotification {
  readonly what: 'replaced';
  readonly cause: GivenUp['cause'];
  /** The notification of the newer decision; null where that withholds, and for every other cause. */
  readonly replacedBy: string | null;
}

/** A command that took no effect. */
interface Ignored {
  readonly what: 'ignored';
  readonly command: string;
  /** What it was about: the id of a group, a notification, a silence or a node; or whose readings. */
  readonly subject: string;
  readonly why: string;
}

interface Damage {
  readonly what: 'damage';
  readonly file: string;
  /** Byte in the file. */
  readonly offset: number;
  readonly problem: string;
}

/** An intact entry that this build cannot read or fold. */
interface Unreadable {
  readonly what: 'unreadable';
  readonly problem: string;
}

/** The state was taken from a snapshot, because entries before it are missing. */
interface StateTaken {
  readonly what: 'snapshot';
  readonly root: string;
}
