/**
 * The types and helpers for defining a timeline event. The definitions are in `events/`, and `timeline-event.ts` lists
 * them.
 *
 * No field of an event may hold a secret of the configuration. A time is in epoch milliseconds, where 0 means "not
 * set", and its field is called `at` or ends in `At`.
 */

import { z } from 'zod';
import type { Command } from '#commands/command.ts';
import type { Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { StoryLine } from '#service/api/stories.ts';
import { alertName } from '#service/queries/wording/names.ts';
import type { AlertNaming, Worded } from '#service/queries/wording/sentences.ts';
import type { AlertingState, State } from '#state/state.ts';
import type { Transition } from '#state/transitions.ts';
import { timeField } from './event-fields.ts';

/** The events of one entry are sorted by these stages, so that causes come before their effects. */
export const STAGES = ['recording', 'input', 'alert', 'decision', 'delivery', 'discard'] as const;

export interface Position {
  readonly index: number;
  readonly at: number;
  /** Set if the state is unknown at this entry. The command is in the log, but may have had no effect. */
  readonly effectUnknown?: true;
}

/**
 * The entry that caused a transition, with the states before and after it. The states are null if the caller does not
 * have them.
 */
export interface EntryContext {
  /** The sentences for the event `config`, if the caller has computed them ahead. */
  readonly configChanges?: readonly string[] | null;
  readonly term: number;
  readonly before: State | null;
  readonly after: State | null;
}

/** The alerts that `--alert` has selected so far. */
export interface SelectedAlerts {
  readonly size: number;
  /**
   * Selects an alert if it matches the query, and returns whether it did. Pass the fingerprint if it is known, to save
   * computing it.
   */
  select(labels: Labels, fingerprint?: string): boolean;
  /**
   * Like {@link select}, but also returns true if an alert with this alias was selected before. An event that finds no
   * open alert at an intake has only the alert's id, and not its labels.
   */
  selectWithAlias(labels: Labels, alias: string): boolean;
  hasAny(fingerprints: readonly string[]): boolean;
  /**
   * Returns whether the query matches this `alertname`. If the query has no matcher on that label, returns whether a
   * selected alert has the name.
   */
  hasName(name: string): boolean;
  isMatchedBy(matchers: readonly Matcher[]): boolean;
}

/** An alert whose history a tool shows. */
export interface StoryAlert {
  readonly labels: Labels;
  /** The name of the alert's check; null for a pushed alert. */
  readonly check: string | null;
  /** Whether readings decide the alert. That is so for a check, and not for an intake, a heartbeat or a rule. */
  readonly needsReadings: boolean;
}

/** What a tool can tell a sentence besides its event. */
export interface SentenceContext extends AlertNaming {
  /** The state after the event; null if it is unknown. */
  readonly state: AlertingState | null;
  /** For a firing: whether the tool has already shown a firing of the alert. */
  readonly isAgain?: boolean;
}

export interface Sentence extends Worded {
  /** True if most readers can skip the sentence. An incident leaves it out, and the page of an alert shows it under Details. */
  readonly isDetail?: boolean;
  /** True if an alert has fired in place of another alert, or has ended without a recovery. That is no flapping. */
  readonly isIrregular?: true;
}

/** Turns a recorded cause of muting, such as `silence:ID`, into the text to show. */
export type CauseText = (recorded: string) => string;

/** A table of handlers for some kinds of the union `Source`. Each handler returns a list of results. */
export type ByKind<Source extends { readonly kind: string }, Rest extends unknown[], Result> = {
  readonly [Each in Source as Each['kind']]?: (source: Each, ...rest: Rest) => readonly Result[];
};

export interface EventBehavior<Event> {
  readonly stage: (typeof STAGES)[number];
  /** Returns the text of the column WHO/ALERT. Without this method, the column is empty. */
  subject?(event: Event): string;
  /** Says in a person's words what has happened, such as `ana acknowledged`. All tools show this sentence. */
  sentence?(event: Event, context: SentenceContext): Sentence;
  /**
   * Returns the technical text, with all ids, for the column DETAIL of `tocsin replay --full`. The default is the
   * sentence with its actor. An event without a sentence needs this method.
   */
  text?(event: Event, causeText: CauseText): string;
  /** Returns the word that labels the event in the tab Events, such as `fired`. The default is the event's kind. */
  label?(event: Event): string;
  /** Returns words that continue the label and the name in the tab Events. The default is the sentence, or else `text`. */
  shortText?(event: Event): string;
  /**
   * Returns the values in which two events with the same label must agree to share a line, apart from their alerts. The
   * default is the sentence with its note, or else `text`.
   */
  mergeKey?(event: Event): readonly unknown[];
  /** Returns whether `--alert` shows the event. */
  concerns(event: Event, alerts: SelectedAlerts): boolean;
  /** Gives the sentence a line of this kind in the histories of the event's alerts, in reports and in incidents. */
  readonly lineKind?: StoryLine['what'];
  /** For an event with a `lineKind` that does not list its alerts, such as a silence: returns whether it is about `alert`. */
  isAbout?(event: Event, alert: StoryAlert): boolean;
  /** Creates the event from a transition that a reducer has reported. */
  readonly fromTransition?: ByKind<Transition, [Position, EntryContext], Event>;
  /**
   * Creates the event directly from a command, in a part of the log whose state is unknown. It is for commands whose
   * effect depends on the state.
   */
  readonly fromCommand?: ByKind<Command, [Position, readonly Command[]], Event>;
  /**
   * Returns the transitions that a command causes in every state. Their events can be shown even if the state is
   * unknown.
   */
  readonly alwaysEmittedBy?: ByKind<Command, [at: number], Transition>;
}

/** The fields of an event in memory. Fields of the type `never` exist only in the JSON, and are left out. */
type Stored<Fields> = {
  readonly [Name in keyof Fields as [Fields[Name]] extends [never] ? never : Name]: Fields[Name];
};

type EventWith<What, Shape extends z.ZodRawShape> = Position & { readonly what: What } & Stored<
    z.input<z.ZodObject<Shape>>
  >;

export interface EventDefinition<Event> extends EventBehavior<Event> {
  readonly kinds: readonly string[];
  /** The schemas of the event's JSON, one for each item of `kinds`. */
  readonly schemas: readonly z.ZodObject<{ what: z.ZodLiteral<string> }>[];
}

/** The type of the events that a definition creates. */
export type EventIn<Definition> = Definition extends EventDefinition<infer Event> ? Event : never;

const POSITION = {
  index: z.number(),
  at: timeField,
  effectUnknown: z
    .literal(true)
    .optional()
    .describe('The state is not known: whether this took effect is not known either.'),
};

type HasWords = { readonly sentence: object } | { readonly text: object };

/** Defines one kind of event, or several that have the same fields. */
export function defineEvent<const What extends string, Shape extends z.ZodRawShape>(
  what: What | readonly What[],
  fields: Shape,
  behavior: NoInfer<EventBehavior<EventWith<What, Shape>>> & HasWords,
): EventDefinition<EventWith<What, Shape>> {
  const kinds: readonly string[] = typeof what === 'string' ? [what] : what;
  const schemas = kinds.map((kind) =>
    z.strictObject({ ...POSITION, what: z.literal(kind), ...(fields as object) }),
  );
  return { ...behavior, kinds, schemas };
}

/** A `concerns` for events that affect all notifications. Such an event is shown once any alert has been selected. */
export function anySelected(_: unknown, alerts: SelectedAlerts): boolean {
  return alerts.size > 0;
}

/** The `subject` and `concerns` of an event that is about one alert, and has the labels of that alert. */
export const ABOUT_LABELS = {
  subject: ({ labels }: { readonly labels: Labels }) => alertName(labels),
  concerns: ({ labels }: { readonly labels: Labels }, alerts: SelectedAlerts) =>
    alerts.select(labels),
} as const;
