/** Reads OnCall's escalation chains as policies. In a chain, a wait is a step of its own. */

import { SECOND_MS } from '#base/lib/time/durations.ts';
import { STEPS_MAX } from '#commands/on-call/escalations.ts';
import { membersOf, type Policy, type Schedule, type Step, type Target } from '../account.ts';
import { noteFields } from '../fields.ts';
import { notesAbout, type Note, type NoteLevel } from '../notes.ts';
import type { Teams } from '../teams.ts';
import type { Source } from '../vendor.ts';
import {
  CHAIN,
  CHAIN_STEP,
  inOrderBy,
  list,
  listIfAllowed,
  USER_GROUP,
  type ApiSchedule,
  type ApiStep,
  type ApiUser,
  teamsWithIds,
} from './api.ts';
import type { Members, RuleSets } from './people.ts';

/** What the steps of a chain can name. */
export interface Known {
  readonly users: readonly ApiUser[];
  readonly members: Members;
  readonly listed: readonly ApiSchedule[];
  readonly schedules: readonly Schedule[];
}

export interface Chains {
  /** The chains that page somebody. */
  readonly policies: readonly Policy[];
  /** The ids of the chains that paged nobody in OnCall. Any other chain without a policy may have paged somebody. */
  readonly quiet: ReadonlySet<string>;
  readonly ruleSets: RuleSets;
}

/** A wait without a duration lasts this long in OnCall. */
const DEFAULT_WAIT_SECONDS = 300;
/** OnCall repeats a chain five times after its first round. */
const ROUNDS = 6;

const NOTES = {
  roundRobin: [
    'approximated',
    'A step pages its people in turn, one person for each alert (round robin). In Tocsin, the step pages all of them at once. To page one person, give them a schedule.',
  ],
  team: [
    'approximated',
    "A step pages all members of a team. In Tocsin, the step names today's members, so add new members to the policy.",
  ],
  unknownTeam: [
    'action',
    'A step pages all members of a team, but OnCall names no member of that team. The step is left out; add its people by hand.',
  ],
  slack: [
    'action',
    'A step pages everybody in a Slack user group or a Slack channel, and OnCall does not say who that is. The step is left out; add its people by hand.',
  ],
  webhook: [
    'action',
    'A step calls an outgoing webhook, and is left out. If the webhook is still needed, add a receiver for it, and name the receiver in a step.',
  ],
  time: [
    'action',
    'In OnCall, the escalation pauses outside certain hours. In Tocsin, it pages at any hour, also at night. To avoid that, page a schedule that has somebody on call only during these hours.',
  ],
  count: [
    'action',
    'In OnCall, the escalation pauses until enough alerts have come. In Tocsin, it pages for the first alert.',
  ],
  resolve: [
    'approximated',
    'A step resolves the alert. In Tocsin, the alert stays open, and escalates until somebody acknowledges or closes it.',
  ],
  incident: ['dropped', 'A step declares an incident in Grafana. Tocsin has no such step.'],
  noTarget: [
    'dropped',
    'A step names nobody, or a schedule that was deleted. It paged nobody in OnCall, and is left out.',
  ],
  unknown: [
    'action',
    'A step is of a kind that the import does not know, and is left out. Check in OnCall whether it pages anybody.',
  ],
  afterRepeat: [
    'approximated',
    'In OnCall, the steps after the repeat are taken only after six rounds. In Tocsin, they are taken in every round.',
  ],
  hidden: [
    'action',
    "A step may be missing. OnCall's API hides some steps, such as a round robin with important notifications, but a deleted step leaves the same gap. Compare the policy with the chain in OnCall, or the policy may page late or skip people.",
  ],
  empty: ['dropped', 'The escalation chain pages nobody, so it has no policy.'],
  lost: [
    'action',
    'No step of the escalation chain could be imported, so it has no policy. Write the policy by hand, and name it in the routes of its intakes.',
  ],
} as const satisfies Record<string, readonly [NoteLevel, string]>;

type NoteName = keyof typeof NOTES;
/** The notes about a step that may have paged somebody. */
const LOSSES: readonly NoteName[] = ['unknownTeam', 'slack', 'unknown'];

/** What one step of a chain does in Tocsin, and what the report says about it. */
interface Effect {
  readonly targets?: readonly Target[];
  readonly waitMs?: number;
  readonly note?: NoteName;
  readonly detail?: string | null | undefined;
}

type Groups = ReadonlyMap<
  string,
  { readonly id?: string | null | undefined; readonly handle?: string | null | undefined }
>;

export async function readPolicies(
  source: Source,
  known: Known,
  notes: Note[],
  teams: Teams,
): Promise<Chains> {
  const chains = await list(source, CHAIN, '/api/v1/escalation_chains/');
  const allSteps = await list(source, CHAIN_STEP, '/api/v1/escalation_policies/');
  const hasGroups = allSteps.some((step) => step.group_to_notify);
  const listedGroups = hasGroups
    ? await listIfAllowed(source, USER_GROUP, '/api/v1/user_groups/')
    : null;
  const groups: Groups = new Map(listedGroups?.map(({ id, slack }) => [id, slack ?? {}]));
  const stepsOfChain = inOrderBy(allSteps, (step) => step.escalation_chain_id);
  if (chains.length > 0) {
    const text =
      "OnCall's API hides each step that is a round robin with important notifications. If such a step is the last or the only step of its chain, the import cannot notice it. Compare the end of each policy with its chain in OnCall.";
    notes.push({ level: 'action', text, subject: null, isRoutine: true });
  }
  const ruleSets = { default: new Set<string>(), important: new Set<string>() };
  const policies = [] as Policy[];
  const quiet = new Set<string>();
  for (const chain of chains) {
    const id = chain.id;
    const name = chain.name || chain.id;
    teams.add('policy', id, teamsWithIds(chain.team_id));
    const addNote = notesAbout(notes, { kind: 'policy', id, name });
    const note = (which: NoteName, detail?: string): void => {
      const [level, text] = NOTES[which];
      addNote(level, text, detail);
    };
    const all = stepsOfChain.get(id) ?? [];
    // OnCall takes no step after it has resolved the alert.
    const own = all.slice(0, all.findIndex(({ type }) => type === 'resolve') + 1 || all.length);
    noteFields(addNote, chain, ...own);
    const gaps = gapsIn(own);
    for (const gap of gaps) note('hidden', gap);
    const effects = own.map((step, i) => {
      const effect = effectOf(step, known, groups);
      if (effect.note !== undefined)
        note(effect.note, `step ${i + 1}${effect.detail ? `: ${effect.detail}` : ''}`);
      for (const user of (effect.targets ?? []).flatMap((target) => usersOf(target, known)))
        ruleSets[step.important ? 'important' : 'default'].add(user);
      return effect;
    });
    const repeatAt = own.findIndex(({ type }) => type === 'repeat_escalation');
    const [round, later] =
      repeatAt < 0 ? [effects, []] : [effects.slice(0, repeatAt), effects.slice(repeatAt + 1)];
    let timed = timedSteps(round, repeatAt >= 0);
    let rounds = repeatAt < 0 ? 1 : ROUNDS;
    if (later.some(({ targets }) => targets?.length)) {
      timed = timedSteps([...Array.from({ length: ROUNDS }, () => round).flat(), ...later], false);
      rounds = 1;
      if (timed.steps.length > STEPS_MAX) {
        timed = timedSteps(effects, false);
        note('afterRepeat');
      }
    }
    if (timed.steps.length > 0) policies.push({ id, name, ...timed, rounds, urgency: 'high' });
    else if (
      gaps.length > 0 ||
      effects.some((effect) => effect.note !== undefined && LOSSES.includes(effect.note))
    ) {
      note('lost');
    } else {
      quiet.add(id);
      note('empty');
    }
  }
  return { policies, quiet, ruleSets };
}

/** Names the places at which a chain may have a step that OnCall does not list. Positions count from 0. */
function gapsIn(steps: readonly ApiStep[]): readonly string[] {
  const gaps = steps.flatMap(({ position }, i) =>
    (position ?? 0) > (steps[i - 1]?.position ?? i - 1) + 1 ? [`before step ${i + 1}`] : [],
  );
  return steps.at(-1)?.type === 'wait' ? [...gaps, 'after the final wait'] : gaps;
}

function effectOf(step: ApiStep, known: Known, groups: Groups): Effect {
  const people = (ids: readonly string[] | null | undefined): Target[] =>
    (ids ?? []).map((id) => ({ kind: 'person', ...known.members.get(id) }));
  const schedule = (id: string): Target => ({
    kind: 'schedule',
    id,
    name: known.schedules.find((each) => each.id === id)?.name ?? id,
  });
  switch (step.type ?? null) {
    case 'wait':
      return { waitMs: (step.duration ?? DEFAULT_WAIT_SECONDS) * SECOND_MS };
    case 'notify_persons':
      return step.persons_to_notify?.length
        ? { targets: people(step.persons_to_notify) }
        : { note: 'noTarget' };
    case 'notify_person_next_each_time': {
      const targets = people(step.persons_to_notify_next_each_time);
      return targets.length === 1
        ? { targets }
        : { targets, note: targets.length === 0 ? 'noTarget' : 'roundRobin' };
    }
    case 'notify_on_call_from_schedule':
      return step.notify_on_call_from_schedule
        ? { targets: [schedule(step.notify_on_call_from_schedule)] }
        : { note: 'noTarget' };
    case 'notify_team_members': {
      const team = step.team_to_notify;
      if (!team) return { note: 'noTarget' };
      const targets = people(
        known.users.filter(({ teams }) => teams?.includes(team)).map(({ id }) => id),
      );
      return { targets, note: targets.length > 0 ? 'team' : 'unknownTeam' };
    }
    case 'notify_user_group': {
      // OnCall can keep a Slack user group filled with the people who are on call in a schedule.
      const group = groups.get(step.group_to_notify ?? '');
      const filling = known.listed.filter(
        ({ slack }) => group?.id && slack?.user_group_id === group.id,
      );
      return filling.length > 0
        ? { targets: filling.map(({ id }) => schedule(id)) }
        : { note: 'slack', detail: group?.handle };
    }
    case 'notify_whole_channel':
      return { note: 'slack' };
    case 'trigger_webhook':
    case 'trigger_action':
      return { note: 'webhook' };
    case 'notify_if_time_from_to':
      return {
        note: 'time',
        detail: `${step.notify_if_time_from?.slice(0, 5) ?? '?'} to ${step.notify_if_time_to?.slice(0, 5) ?? '?'} UTC`,
      };
    case 'notify_if_num_alerts_in_window':
      return { note: 'count' };
    case 'resolve':
      return { note: 'resolve' };
    case 'declare_incident':
      return { note: 'incident' };
    case 'repeat_escalation':
      return {};
    case null:
      return { note: 'noTarget' };
    default:
      return { note: 'unknown', detail: step.type };
  }
}

/** Adds each wait to the step before it. If the chain repeats, its first wait also comes before each further round. */
function timedSteps(
  effects: readonly Effect[],
  repeats: boolean,
): Pick<Policy, 'firstDelayMs' | 'steps'> {
  const steps: { targets: readonly Target[]; waitMs: number }[] = [];
  let firstDelayMs = 0;
  for (const { targets = [], waitMs = 0 } of effects) {
    if (targets.length > 0) steps.push({ targets, waitMs: 0 });
    const last = steps.at(-1);
    if (last === undefined) firstDelayMs += waitMs;
    else last.waitMs += waitMs;
  }
  const pauseMs = repeats ? (steps.at(-1)?.waitMs ?? 0) + firstDelayMs : 0;
  return {
    firstDelayMs,
    steps: steps.map((step, i): Step =>
      i < steps.length - 1 ? step : { ...step, waitMs: pauseMs || null },
    ),
  };
}

/** Returns the ids of all users whom a target can page. */
function usersOf({ id, kind }: Target, { schedules }: Known): readonly string[] {
  if (kind === 'person') return [id];
  const schedule = schedules.find((each) => each.id === id);
  return schedule === undefined ? [] : membersOf(schedule).map((member) => member.id);
}
