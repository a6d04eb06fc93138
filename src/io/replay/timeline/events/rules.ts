/** The timeline event for a Prometheus rule that begins to fail, or that returns a result again. */

import { z } from 'zod';
import { worded } from '#service/queries/wording/sentences.ts';
import { defineEvent } from '../event-definition.ts';

const healthText = ({ error }: { readonly error: string | null }): string =>
  error === null ? 'has a result again' : `fails, and its alerts stay as they are: ${error}`;

export const rule = defineEvent(
  'rule',
  {
    monitor: z.string(),
    ruleGroup: z.string(),
    rule: z.string(),
    /** Why the rule fails; null if it has recovered. */
    error: z.string().nullable(),
  },
  {
    stage: 'input',
    subject: ({ rule: name }) => name,
    text: (event) => `${healthText(event)} (group ${event.ruleGroup} of ${event.monitor})`,
    concerns: ({ rule: name }, alerts) => alerts.hasName(name),
    sentence: (event) => worded(`its rule ${healthText(event)}`),
    lineKind: 'rule',
    isAbout: ({ rule: name }, { check }) => check === name,
    fromTransition: {
      ruleHealth: ({ error, group: ruleGroup, monitor, rule: name }, position) => [
        { ...position, what: 'rule', monitor, ruleGroup, rule: name, error },
      ],
    },
  },
);
