/** The timeline events of monitors: which members can poll, and which monitors fail. */

import { z } from 'zod';
import { defineEvent } from '../event-definition.ts';

/** The set of members that run the monitors with `poll_from` has changed. */
export const pollers = defineEvent(
  'pollers',
  { voters: z.array(z.string()).readonly(), learners: z.array(z.string()).readonly() },
  {
    stage: 'input',
    text({ learners, voters }) {
      const names = [...voters, ...learners.map((name) => `${name} (learner)`)];
      return `monitors run on ${names.join(', ')}`;
    },
    concerns: () => false,
    fromTransition: {
      pollers: ({ learners, voters }, position) => [
        { ...position, what: 'pollers', voters, learners },
      ],
    },
    alwaysEmittedBy: { pollers: (command) => [command] },
  },
);

/** A monitor began to fail, fails for another reason, or has recovered. */
export const poll = defineEvent(
  'poll',
  {
    monitor: z.string(),
    /** The name of the rule group that was polled; empty if the monitor has no rule groups. */
    ruleGroup: z.string(),
    node: z.string(),
    /** Why the poll failed; null if the monitor has recovered. */
    problem: z.string().nullable(),
  },
  {
    stage: 'input',
    subject: ({ monitor }) => monitor,
    text({ node, problem, ruleGroup }) {
      const what = problem === null ? `succeeds again on ${node}` : `fails on ${node}: ${problem}`;
      return ruleGroup === '' ? what : `group ${ruleGroup} ${what}`;
    },
    concerns: () => false,
    fromTransition: {
      poll: ({ group: ruleGroup, monitor, node, problem }, position) => [
        { ...position, what: 'poll', monitor, ruleGroup, node, problem },
      ],
    },
  },
);
