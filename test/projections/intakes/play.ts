/** Plays a sender's messages, from the body to the page. Ana acknowledges every page. */

import { expect } from 'vitest';
import { fingerprint } from '../../../src/commands/labels.ts';
import {
  translate,
  type Received,
  type Translation,
} from '../../../src/io/connectors/intakes/translate.ts';
import { intakesOf, openAlertKey } from '../../../src/projections/fold/state/config/intakes.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { RULES } from '../../io/connectors/intakes/fixtures.ts';
import type { Stored } from '../../io/connectors/intakes/former-events.ts';
import type { Sent } from '../../io/connectors/intakes/kind-bodies.ts';
import { commandsAt } from '../../support/old-versions.ts';
import { edited, type Site } from '../reload/site.ts';
import { BASE, ZABBIX } from './tools.ts';

/** Ana is always on call. */
export const FILE = `${edited(BASE, ['people: [ana, cem]', 'people: [ana]'])}intakes: [${ZABBIX}]\n`;

/** A message or the event that an earlier release has stored for it, and its outcome: whether it pages, and how many alerts are then open. */
export type Step = readonly [message: Sent | Stored, outcome: `${'pages' | 'quiet'} ${number}`];

interface Times {
  /** The pause before each message. The default is longer than a dip. */
  readonly pause?: string;
  /** The duration of each acknowledgement. By default, it lasts until its alert ends. */
  readonly ackMs?: number | null;
}

function translated({ now, state }: Site, received: Received): Translation {
  const intake = intakesOf(state).get('zabbix');
  if (intake === undefined) throw new Error('the site has no intake');
  const translation = runToCompletion(
    translate(intake, received, {
      ...RULES,
      nowMs: now,
      newId: () => `new-${now}`,
      annotationsOfOpen: (id) => get(state.intakeAlerts, openAlertKey('zabbix', id))?.annotations,
    }),
  );
  expect(translation.failures).toEqual([]);
  return translation;
}

/** Sends each message after a pause, and expects its outcome. */
export function play(
  site: Site,
  steps: readonly Step[],
  { ackMs = null, pause = '40m' }: Times = {},
): void {
  const outcomes = steps.map(([message]) => {
    const { now, state } = site.wait(pause);
    const sent = message(now);
    const { events, format } =
      'action' in sent ? { events: [sent], format: 'oncall' as const } : translated(site, sent);
    const known = site.messages.length;
    const request = { kind: 'intake', intake: 'zabbix', format, events } as const;
    for (const command of commandsAt(state.reducers.version, [request])) site.append(command);
    site.wait('1m');
    const paged = site.messages
      .slice(known)
      .flatMap(({ alerts, to }) => (to === 'ana-push' ? alerts : []))
      .flatMap(({ labels, resolved }) => (resolved ? [] : [fingerprint(labels)]));
    const terms = { author: 'ana', comment: '', durationMs: ackMs, before: 1e9 };
    site.append({ kind: 'ack', alerts: paged, ...terms });
    return `${paged.length > 0 ? 'pages' : 'quiet'} ${site.state.intakeAlerts.size}`;
  });
  expect(outcomes).toEqual(steps.map(([, outcome]) => outcome));
}
