/**
 * Writes the policies of an account. Where Tocsin cannot have a step as the vendor has it, people are paged at the same
 * time or earlier. The one exception is a step with too many names, whose parts follow each other by a second.
 */

import { DEFINITION_TEXT_MAX } from '../../../commands/config/definitions.ts';
import { NAMES_PER_STEP_MAX, STEPS_MAX } from '../../../commands/on-call/escalations.ts';
import { counted } from '../../lib/text/counted.ts';
import { durationText, MINUTE_MS, SECOND_MS } from '../../lib/time/durations.ts';
import type { Policy, Target } from '../account.ts';
import type { Definition } from '../conversion.ts';
import { notesAbout, subjectOf, type AddNote, type Note } from '../notes.ts';
import { acceptedDuration } from './acceptance.ts';

export interface PolicyContext {
  readonly name: string;
  /** Returns the name in Tocsin of a person or a schedule, or undefined if the import does not write that target. */
  readonly nameOf: (target: Target) => string | undefined;
  readonly notes: Note[];
}

interface NamedStep {
  readonly names: readonly string[];
  /** 0 if the next step follows at once, or if the vendor has no wait after its last step. */
  readonly waitMs: number;
}

/** The most characters of all names in one policy, as JSON. The other keys of 64 steps need less than the margin. */
const NAMES_TEXT_MAX = DEFINITION_TEXT_MAX - 4_096;

/** The wait after the last step, if the vendor begins the next round at once. A step of Tocsin must wait. */
const SHORTEST_PAUSE_MS = MINUTE_MS;

/** Returns null if no step of the policy can page anybody. */
export function writePolicy(policy: Policy, context: PolicyContext): Definition | null {
  const note = notesAbout(context.notes, subjectOf('policy', policy));
  const named = namedSteps(policy, context, note);
  const steps = withinLimits(joined(named), note);
  const last = steps.pop();
  if (last === undefined) {
    note('action', 'The policy is not imported, because none of its steps can page anybody.');
    return null;
  }
  const isRepeatedAtOnce = policy.rounds !== 1 && policy.steps.at(-1)?.waitMs === 0;
  steps.push(last.waitMs === 0 && isRepeatedAtOnce ? { ...last, waitMs: SHORTEST_PAUSE_MS } : last);
  noteTiming(policy, named, steps, note);
  return {
    name: context.name,
    ...(policy.urgency === 'low' && { urgency: 'low' }),
    ack_hold: '1h',
    steps: steps.map(({ names, waitMs }) => ({
      notify: names,
      ...(waitMs > 0 && { wait: durationText(acceptedDuration(waitMs)) }),
    })),
  };
}

const MISSING = {
  person:
    'A step of the policy names a person who is not imported, such as a deleted user. Put somebody else into the step.',
  schedule:
    'A step of the policy names a schedule that is not imported. Put another schedule or a person into the step.',
};

function namedSteps(
  policy: Policy,
  { nameOf }: PolicyContext,
  note: AddNote,
): readonly NamedStep[] {
  return policy.steps.map(({ targets, waitMs }) => {
    for (const target of targets) {
      if (nameOf(target) === undefined) note('action', MISSING[target.kind], target.name);
    }
    const names = targets.flatMap((target) => nameOf(target) ?? []);
    return { names, waitMs: acceptedDuration(waitMs ?? 0) };
  });
}

/**
 * Joins the steps that the vendor takes at the same time, and removes the steps without names. The step before a removed
 * step waits that much longer, so the later steps keep their time.
 */
function joined(steps: readonly NamedStep[]): readonly NamedStep[] {
  const result: { readonly names: Set<string>; waitMs: number }[] = [];
  for (const { names, waitMs } of steps) {
    const before = result.at(-1);
    if (before !== undefined && (before.waitMs === 0 || names.length === 0)) {
      for (const name of names) before.names.add(name);
      before.waitMs += waitMs;
    } else if (names.length > 0) {
      result.push({ names: new Set(names), waitMs });
    }
  }
  return result.map(({ names, waitMs }) => ({ names: [...names].sort(), waitMs }));
}

function withinLimits(steps: readonly NamedStep[], note: AddNote): NamedStep[] {
  const parts = steps.flatMap(split);
  if (parts.length > steps.length) {
    const text = `A step has more than ${NAMES_PER_STEP_MAX} names. It is split into steps that follow each other by one second.`;
    note('approximated', text);
  }
  const kept = parts.slice(0, STEPS_MAX);
  if (parts.length > STEPS_MAX) {
    const text = `The policy has more than ${STEPS_MAX} steps. Whoever is named only in the later steps is paged by an earlier step.`;
    note('approximated', text);
    const early = new Set(kept.flatMap(({ names }) => names));
    const late = [...namesIn(parts)].filter((name) => !early.has(name));
    for (const [i, step] of [...kept.entries()].reverse()) {
      const moved = late.splice(0, NAMES_PER_STEP_MAX - step.names.length);
      kept[i] = { ...step, names: [...step.names, ...moved] };
    }
  }
  let length = 0;
  const fitting = kept
    .map(({ names, waitMs }) => ({
      names: names.filter((name) => (length += name.length + '"",'.length) <= NAMES_TEXT_MAX),
      waitMs,
    }))
    .filter(({ names }) => names.length > 0);
  const paged = namesIn(fitting);
  const lost = [...namesIn(parts)].filter((name) => !paged.has(name));
  if (length > NAMES_TEXT_MAX || lost.length > 0) {
    const text =
      'The policy has more names than fit into one definition, so its last names are left out. Put these people into a schedule, and name the schedule in the step.';
    note('action', text, lost.length === 0 ? undefined : lost.join(', '));
  }
  return fitting;
}

function namesIn(steps: readonly NamedStep[]): ReadonlySet<string> {
  return new Set(steps.flatMap(({ names }) => names));
}

/** Splits a step with too many names. The last part waits less, so that the next step keeps its time. */
function split({ names, waitMs }: NamedStep): readonly NamedStep[] {
  const count = Math.ceil(names.length / NAMES_PER_STEP_MAX);
  const restMs = waitMs === 0 ? 0 : Math.max(SECOND_MS, waitMs - (count - 1) * SECOND_MS);
  return Array.from({ length: count }, (_, i) => ({
    names: names.slice(i * NAMES_PER_STEP_MAX, (i + 1) * NAMES_PER_STEP_MAX),
    waitMs: i < count - 1 ? SECOND_MS : restMs,
  }));
}

function noteTiming(
  policy: Policy,
  named: readonly NamedStep[],
  written: readonly NamedStep[],
  note: AddNote,
): void {
  const sumOf = (steps: readonly NamedStep[]): number =>
    steps.reduce((sum, { waitMs }) => sum + waitMs, 0);
  const firstUsed = named.findIndex(({ names }) => names.length > 0);
  const skippedMs = sumOf(named.slice(0, firstUsed));
  if (skippedMs > 0) {
    const text = 'The first steps of the policy page nobody, so the other steps are taken earlier.';
    note('approximated', text, `by ${durationText(skippedMs)}`);
  }
  const firstDelayMs = acceptedDuration(policy.firstDelayMs);
  if (firstDelayMs > 0) {
    const text =
      'The delay before the first step is "group_wait" on the routes that name the policy. If you add such a route, give it the same "group_wait".';
    note('approximated', text, durationText(firstDelayMs));
  }
  if (policy.rounds === null) return;
  const repeat =
    written.at(-1)?.waitMs === 0
      ? "repeats after the route's repeat_interval, which is 4h unless the configuration sets another"
      : `repeats every ${durationText(sumOf(written))}`;
  note(
    'approximated',
    'The vendor gives up after the last round of the policy. In Tocsin, the policy repeats until somebody acknowledges or the alert ends.',
    `had ${counted(policy.rounds, 'round')}, ${repeat}`,
  );
}
