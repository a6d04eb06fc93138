/**
 * What the definition of a timeline event is made of. The definitions are in `events/`, and
 * `timeline-event.ts` lists them.
 *
 * Promise: no field is a secret of the configuration. Times are epoch milliseconds, in fields called
 * `at` or `…At`; 0 means "not set".
 */

import { z } from 'zod';
import type { Command } from '../../../commands/command.ts';
import type { Labels } from '../../../commands/labels.ts';
import type { Matcher } from '../../../commands/matchers.ts';
import type { State } from '../../../projections/state.ts';
import type { Transition } from '../../../projections/transitions.ts';
import type { LineContent } from '../story/story-lines.ts';
import { timeField } from './event-fields.ts';

/** The order of the events of one entry: causes come before effects. */
export const STAGES = ['recording', 'input', 'alert', 'decision', 'delivery', 'discard'] as const;

export interface Position {
  readonly index: number;
  readonly at: number;
  /** Set where the state is not known: the command was recorded, and may have had no effect. */
  readonly effectUnknown?: true;
}

/** The entry that emitted a transition. Its states are null where the caller does not have them. */
export interface EntryContext {
  readonly term: number;
  readonly before: State | null;
  readonly after: State | null;
}

/** The alerts that `--alert` has selected so far. */
export interface SelectedAlerts {
  readonly size: number;
  /** Selects an alert if it matches the query. Pass its fingerprint where that is at hand. */
  select(labels: Labels, fingerprint?: string): boolean;
  hasAny(fingerprints: readonly string[]): boolean;
  /** Whether a selected alert has this `alertname`, or the query asks for it. */
  hasName(name: string): boolean;
  isMatchedBy(matchers: readonly Matcher[]): boolean;
}

/** The alert whose history `tocsin explain` shows. */
export interface StoryAlert {
  readonly labels: Labels;
  /** Null for a pushed alert. */
  readonly check: string | null;
}

/** Names a recorded cause of muting, such as `silence:ID`. */
export type CauseText = (recorded: string) => string;

/** A function for some of the kinds of a union. */
export type ByKind<Source extends { readonly kind: string }, Rest extends unknown[], Result> = {
  readonly [Each in Source as Each['kind']]?: (source: Each, ...rest: Rest) => readonly Result[];
};

export interface EventBehavior<Event> {
  readonly stage: (typeof STAGES)[number];
  /** The column WHO/ALERT; empty if left out. */
  subject?(event: Event): string;
  /** The column DETAIL. */
  text(event: Event, causeText: CauseText): string;
  /** Whether `--alert` shows the event. */
  concerns(event: Event, alerts: SelectedAlerts): boolean;
  /** Its line in the history of each alert that is in breach or firing; null for none. */
  storyLine?(event: Event, alert: StoryAlert): LineContent | null;
  /** Makes it from the transitions of a reducer. */
  readonly fromTransition?: ByKind<Transition, [Position, EntryContext], Event>;
  /** Makes it from a command whose effect depends on the state, where the state is not known. */
  readonly fromCommand?: ByKind<Command, [Position, readonly Command[]], Event>;
  /** The transitions that a command emits in every state; they show where the state is not known. */
  readonly alwaysEmittedBy?: ByKind<Command, [at: number], Transition>;
}

/** The fields that an event has in memory: those that only its JSON has are left out. */
type Stored<Fields> = {
  readonly [Name in keyof Fields as [Fields[Name]] extends [never] ? never : Name]: Fields[Name];
};

type EventWith<What, Shape extends z.ZodRawShape> = Position & { readonly what: What } & Stored<
    z.input<z.ZodObject<Shape>>
  >;

export interface EventDefinition<Event> extends EventBehavior<Event> {
  readonly kinds: readonly string[];
  /** The schema of its JSON, one for each kind. */
  readonly schemas: readonly z.ZodObject<{ what: z.ZodLiteral<string> }>[];
}

/** The type of the events of a definition. */
export type EventIn<Definition> = Definition extends EventDefinition<infer Event> ? Event : never;

const POSITION = {
  index: z.number(),
  at: timeField,
  effectUnknown: z
    .literal(true)
    .optional()
    .describe('The state is not known: whether this took effect is not known either.'),
};

/** Defines one kind of event, or several that have the same fields. */
export function defineEvent<const What extends string, Shape extends z.ZodRawShape>(
  what: What | readonly What[],
  fields: Shape,
  behavior: NoInfer<EventBehavior<EventWith<What, Shape>>>,
): EventDefinition<EventWith<What, Shape>> {
  const kinds: readonly string[] = typeof what === 'string' ? [what] : what;
  const schemas = kinds.map((kind) =>
    z.strictObject({ ...POSITION, what: z.literal(kind), ...(fields as object) }),
  );
  return { ...behavior, kinds, schemas };
}

/** For `concerns`: the event affects all notifications, from the first event of an alert on. */
export function anySelected(_: unknown, alerts: SelectedAlerts): boolean {
  return alerts.size > 0;
}
