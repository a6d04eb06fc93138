/** Which severities the form and the guided setup propose to keep from paging. */

import { expect, it } from 'vitest';
import {
  proposedQuietRoute,
  severitiesText,
  splitQuietRoute,
  withQuietRoute,
} from '../../../../src/io/web/views/definitions/intakes/severities.ts';
import { URGENT as ABOVE_WARNING } from '../../../../src/io/web/views/setup/matchers.ts';
import { ownDefinitions } from '../../../../src/io/web/views/setup/own.ts';

const item = (name: string, definition: Record<string, unknown>) =>
  ({ name, owner: 'api', version: 1, definition }) as const;
const steps = [{ notify: ['ana'] }];
const URGENT = item('on-call', { steps });
const QUIET = [
  item('db-can-wait', { urgency: 'low', steps: [{ notify: ['ben'] }] }),
  item('can-wait', { urgency: 'low', steps }),
];

it.for([
  [QUIET, ABOVE_WARNING, false, 'warning or less arrive without a sound'],
  [[], ABOVE_WARNING, true, 'warning or less go only to the default receiver.'],
  [QUIET, null, false, 'warning or less arrive without a sound, through the policy can-wait.'],
  [[], null, true, 'severity info go only to the default receiver.'],
  [[], null, false, 'Every severity pages, also info.'],
] as const)(
  'proposal %# says what the lesser severities do',
  ([quiet, matchers, isDefaultHeard, text]) => {
    const policies = [URGENT, ...quiet];
    const subscriptions = matchers ? [item('on-call', { matchers, escalation: 'on-call' })] : [];
    const own = ownDefinitions({ policies, schedules: [], subscriptions });
    const team = { policies, own, isDefaultHeard };

    expect(severitiesText(proposedQuietRoute('on-call', team), team)).toContain(text);
  },
);

it('the quiet route that the manual shows is recognized, and stays as it is', () => {
  const quietRoute = { matchers: ['severity=~"info|warning"'], escalation: 'can-wait' };
  const intake = { routes: [quietRoute, { escalation: 'on-call' }] };
  const [quiet, rest] = splitQuietRoute(intake);
  expect(rest).toEqual({ routes: [{ escalation: 'on-call' }] });
  expect(withQuietRoute(rest, quiet)).toEqual(intake);
});
