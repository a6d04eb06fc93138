/** Reads PagerDuty's escalation policies. */

import { z } from 'zod';
import { MINUTE_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import type { Member, Policy, Target } from '../account.ts';
import { noteFields } from '../fields.ts';
import { notesAbout } from '../notes.ts';
import * as api from './api.ts';

const policy = api.auditedItem(
  'an escalation policy',
  api.reference.extend({
    num_loops: api.number,
    teams: api.teams,
    escalation_rules: api.listOf(
      z.object({
        escalation_delay_in_minutes: api.number,
        targets: api.listOf(api.reference),
        escalation_rule_assignment_strategy: z
          .union([z.string(), z.object({ type: api.text }).transform(({ type }) => type)])
          .nullish(),
      }),
    ),
  }),
  'services on_call_handoff_notifications',
);

/** PagerDuty's default for the wait after a level. */
const DEFAULT_DELAY_MINUTES = 30;

/** Returns the policies, and the references to the schedules that the policies name. */
export async function readPolicies(
  reading: api.Reading,
  users: ReadonlyMap<string, Member>,
): Promise<{ policies: Policy[]; namedSchedules: api.Reference[] }> {
  const list = { path: '/escalation_policies', field: 'escalation_policies', item: policy };
  // A plan without round robin refuses the request that asks for the strategies.
  const query = { 'include[]': ['escalation_rule_assignment_strategies'] };
  const listed =
    (await api.readList(reading, { ...list, query }, 'optional')) ??
    (await api.readList(reading, list, 'required')) ??
    [];
  return {
    policies: listed.map((each) => policyOf(reading, each, users)),
    namedSchedules: listed
      .flatMap((each) => each.escalation_rules.flatMap((rule) => rule.targets))
      .filter((target) => kindOf(target) === 'schedule'),
  };
}

function kindOf({ type }: api.Reference): Target['kind'] | null {
  if (/^user(_reference)?$/.test(type ?? '')) return 'person';
  return /^schedule(_v3)?(_reference)?$/.test(type ?? '') ? 'schedule' : null;
}

function policyOf(
  { notes, teams }: api.Reading,
  listed: z.infer<typeof policy>,
  users: ReadonlyMap<string, Member>,
): Policy {
  const note = notesAbout(notes, { kind: 'policy', ...api.named(listed) });
  noteFields(note, listed);
  for (const id of [listed.id, lowUrgencyId(listed.id)]) teams.add('policy', id, listed.teams);
  const levels = listed.escalation_rules.map((rule, index) => {
    const level = `level ${index + 1}`;
    if (rule.escalation_rule_assignment_strategy === 'round_robin') {
      const text = `PagerDuty gives each incident to one target of a round-robin level, in turn. Tocsin has no round robin, and pages all targets of the level at once.`;
      note('approximated', text, level);
    }
    const targets = rule.targets.flatMap((target): Target[] => {
      const kind = kindOf(target);
      if (kind !== null) return [{ kind, ...api.named(target) }];
      const text = `These policies name a target that is neither a user nor a schedule. Tocsin does not page this target, so add its people to the step.`;
      const detail = `${level}: ${api.named(target).name} (${target.type ?? 'no type'})`;
      note('action', text, detail);
      return [];
    });
    // PagerDuty does not wait at a level that has nobody, such as a level whose users are deleted.
    const hasAnybody = targets.some(({ kind, id }) => kind === 'schedule' || users.has(id));
    const minutes = hasAnybody ? (rule.escalation_delay_in_minutes ?? DEFAULT_DELAY_MINUTES) : 0;
    return { targets, waitMs: minutes * MINUTE_MS };
  });
  const rounds = (listed.num_loops ?? 0) + 1;
  const steps = levels.map((step) =>
    rounds === 1 && step === levels.at(-1) ? { ...step, waitMs: null } : step,
  );
  return { ...api.named(listed), firstDelayMs: 0, steps, rounds, urgency: 'high' };
}

export function lowUrgencyId(policyId: string): string {
  return `${policyId}/low`;
}

/**
 * Returns the policy for the low-urgency incidents of `high`. PagerDuty tells the first level that has somebody on call
 * of such an incident, and never escalates it. So the policy keeps all steps, for the gaps in schedules, and each step
 * waits for a year.
 */
export function withLowUrgency({ notes }: api.Reading, high: Policy): Policy {
  const low = { id: lowUrgencyId(high.id), name: `${high.name} low urgency` };
  notes.push({
    level: 'approximated',
    text: 'These policies take the incidents of low urgency. The first step that has somebody on call gets a quiet message. PagerDuty does not escalate such incidents, so each step waits for a year. Shorten "wait" if you want reminders.',
    subject: { kind: 'policy', ...low },
  });
  const steps = high.steps.map(({ targets, waitMs }) => ({
    targets,
    waitMs: waitMs === 0 ? 0 : YEAR_MS,
  }));
  return { ...low, firstDelayMs: 0, steps, rounds: null, urgency: 'low' };
}
