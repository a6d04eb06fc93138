/** Compares the fold of intakes with a naive model, a map of the open ids, over generated histories. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Command } from '../../../src/commands/command.ts';
import type { Config } from '../../../src/commands/config/config.ts';
import { RANKED_SEVERITIES, type IntakeEvent } from '../../../src/commands/input/intakes.ts';
import { fingerprint, labelsFrom, labelValue } from '../../../src/commands/labels.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { fold, pageBytes } from '../../support/scenario-fold.ts';
import { thorough } from '../../support/thorough.ts';
import { edited } from '../reload/site.ts';
import { BASE, KEY, Tools } from './tools.ts';

/** The two items belong to one list, and have equal labels. The last id has the separators of keys and timers. */
const IDS = ['disk', 'item-1', 'item-2', 'a/b:c'];
const MINUTE_MS = 60_000;

interface Event extends Pick<IntakeEvent, 'action' | 'id' | 'senderAt'> {
  readonly severity: string;
  readonly summary: string;
}

const events: fc.Arbitrary<Event> = fc.record({
  action: fc.constantFrom<IntakeEvent['action']>(
    ...(['trigger', 'trigger', 'trigger', 'trigger', 'close', 'close'] as const),
    ...(['acknowledge', 'acknowledge', 'unacknowledge', 'update'] as const),
  ),
  id: fc.constantFrom(...IDS),
  severity: fc.constantFrom('warning', 'error', 'critical', 'info'),
  summary: fc.constantFrom('first', 'second', 'third'),
  senderAt: fc.nat(3),
});

interface Definition {
  readonly name: string;
  readonly closeAfterMs: number;
}

type Step =
  /** One log entry, with one command for each list of events. */
  | { readonly requests: readonly (readonly Event[])[] }
  | { readonly waitMs: number }
  /** Null removes the intake. Every definition has the same key, so another name is a rename. */
  | { readonly definition: Definition | null }
  | { readonly closedByHand: string }
  | 'restart';

const requests = fc.array(fc.array(events, { minLength: 1, maxLength: 4 }), {
  minLength: 1,
  maxLength: 2,
});
const definitions = fc.record({
  name: fc.constantFrom('zabbix', 'kuma'),
  closeAfterMs: fc.constantFrom(2 * MINUTE_MS, 1_440 * MINUTE_MS),
});
const steps = fc.array(
  fc.oneof(
    { weight: 8, arbitrary: fc.record({ requests }) },
    { weight: 4, arbitrary: fc.record({ waitMs: fc.constantFrom(1, MINUTE_MS, 6 * MINUTE_MS) }) },
    { weight: 3, arbitrary: fc.record({ definition: fc.option(definitions) }) },
    { weight: 1, arbitrary: fc.record({ closedByHand: fc.constantFrom(...IDS) }) },
    { weight: 1, arbitrary: fc.constant('restart') },
  ),
  { minLength: 4, maxLength: 16, size: 'max' },
);

interface OpenId extends Pick<Event, 'senderAt' | 'severity' | 'summary'> {
  readonly triggeredAt: number;
  readonly isAcknowledged: boolean;
  /** The rank of the last trigger's severity, if that is lower than `severity`. */
  readonly fallenTo?: number | undefined;
}

class Model {
  readonly open = new Map<string, OpenId>();
  definition: Definition | null = null;

  take({ action, id, senderAt, severity, summary }: Event, now: number): void {
    const old = this.open.get(id);
    if (old === undefined) {
      if (action === 'trigger')
        this.open.set(id, { senderAt, severity, summary, triggeredAt: now, isAcknowledged: false });
    } else if (action === 'trigger') {
      const [from = 0, to = 0] = [old.severity, severity].map((word) =>
        RANKED_SEVERITIES.indexOf(word),
      );
      const raised = from >= 0 && to > from && { severity, isAcknowledged: false };
      const times = { triggeredAt: now, senderAt: Math.max(old.senderAt, senderAt) };
      // A rise after a fall keeps the labels, but ends the acknowledgement too.
      const renewed = to > (old.fallenTo ?? Infinity) && { isAcknowledged: false };
      const fallenTo = to < 0 ? old.fallenTo : to < from ? to : undefined;
      this.open.set(id, { ...old, summary, ...times, ...raised, ...renewed, fallenTo });
    } else if (action === 'close') {
      if (senderAt === 0 || senderAt >= old.senderAt) this.open.delete(id);
    } else if (action === 'update') this.open.set(id, { ...old, summary });
    else this.open.set(id, { ...old, isAcknowledged: action === 'acknowledge' });
  }

  /** Drops the ids that have expired, and all ids if the intake is removed. */
  expire(now: number): void {
    for (const [id, { triggeredAt }] of this.open)
      if (triggeredAt + (this.definition?.closeAfterMs ?? 0) <= now) this.open.delete(id);
  }
}

/** A site that has capacity for only two alerts. */
class CrowdedTools extends Tools {
  override config(model: Config): this {
    return super.config(model, { maxAlerts: 2 });
  }
}

function commandOf(intake: string, list: readonly Event[]): Command {
  const translated = list.map(({ action, id, senderAt, severity, summary }): IntakeEvent => {
    const incident = id.startsWith('item') ? 'list' : id;
    const all = { alertname: intake, intake, intake_id: incident, severity };
    const labels = action === 'trigger' ? labelsFrom(Object.entries(all)) : [];
    return { action, id, labels, annotations: ['summary', summary], url: '', senderAt, user: '' };
  });
  return { kind: 'intake', intake, format: 'alertmanager', events: translated };
}

function play(site: Tools, model: Model, step: Step): void {
  if (step === 'restart') site.restarts();
  else if ('waitMs' in step) site.until(site.now + step.waitMs);
  else if ('requests' in step) {
    site.append(...step.requests.map((list) => commandOf(model.definition?.name ?? 'gone', list)));
    for (const event of step.requests.flat()) model.take(event, site.now);
  } else if ('definition' in step) {
    const items = (step.definition === null ? [] : [step.definition]).map(
      ({ closeAfterMs, name }) =>
        `{name: ${name}, key: ${KEY}, close_after: ${closeAfterMs}ms, routes: [{escalation: ops}]}`,
    );
    site.intakes(...items);
    model.definition = step.definition;
  } else if (site.firing().some(({ origin }) => origin?.intakeId === step.closedByHand)) {
    site.closesByHand(step.closedByHand);
    model.open.delete(step.closedByHand);
  }
  model.expire(site.now);
}

/** Describes each firing or deferred alert by its id. */
function alertsOf(site: Tools, withAcks: boolean): Record<string, string> {
  const { acks, intakeAlerts } = site.state;
  const deferred = [...entries(intakeAlerts)].flatMap(([, row]) => (row.isDeferred ? [row] : []));
  const firing = site.firing().map((alert) => ({ ...alert, id: alert.origin?.intakeId }));
  return Object.fromEntries(
    [...firing, ...deferred].map(({ annotations, id, labels }) => {
      const words = ['intake', 'severity'].map((name) => labelValue(labels, name));
      const isAcknowledged = withAcks && get(acks, fingerprint(labels)) !== undefined;
      return [id, [...words, labelValue(annotations, 'summary'), isAcknowledged].join(' ')];
    }),
  );
}

function expectedOf({ definition, open }: Model, withAcks: boolean): Record<string, string> {
  return Object.fromEntries(
    [...open].map(([id, { isAcknowledged, severity, summary }]) => [
      id,
      [definition?.name, severity, summary, withAcks && isAcknowledged].join(' '),
    ]),
  );
}

/** Returns the fingerprints of the alerts that the chat was last told are firing. */
function firingInChat({ messages }: Tools): readonly string[] {
  const told = messages.flatMap(({ alerts, to }) => (to === 'chat-room' ? alerts : []));
  const last = new Map(told.map((alert) => [alert.fingerprint, alert.resolved]));
  return [...last].flatMap(([key, isResolved]) => (isResolved ? [] : [key]));
}

const sent = (...events) => ({
  requests: [
    events.map(([action, id, severity = 'warning']) => ({
      action,
      id,
      severity,
      summary: 'first',
      senderAt: 0,
    })),
  ],
});
const named = (name: string) => ({ name, closeAfterMs: 2 * MINUTE_MS });

/** An alert fires again under its former name, while its former group still owes its resolution. */
const RENAMED_BACK: [Definition, Step[]] = [
  named('zabbix'),
  [
    sent(['trigger', 'item-2'], ['trigger', 'disk']),
    { definition: named('kuma') },
    sent(['trigger', 'item-1', 'error'], ['trigger', 'disk']),
    sent(['close', 'item-2']),
    { definition: named('zabbix') },
    sent(['trigger', 'item-2']),
    sent(['trigger', 'disk']),
  ],
];

it.each([
  ['of the file', 'file', false],
  ['of the API', 'API', false],
  ['at max_alerts', 'file', true],
] as const)('an intake %s has the open alerts of a naive model', async (_, owner, isCrowded) => {
  const property = fc.property(definitions, steps, (definition, all) => {
    // An urgent policy would keep an unanswered alert beyond close_after, which the model does not know.
    const quiet = edited(BASE, ['name: ops,', 'name: ops, urgency: low,']);
    const site = new (isCrowded ? CrowdedTools : Tools)(owner, [], quiet);
    const model = new Model();
    // The acknowledgement of a deferred alert is not stored.
    const withAcks = !isCrowded;
    for (const step of [{ definition }, ...all, { waitMs: 6 * MINUTE_MS }]) {
      play(site, model, step);
      expect(alertsOf(site, withAcks), `after ${JSON.stringify(step)}`).toEqual(
        expectedOf(model, withAcks),
      );
    }
    const firing = site.firing().map(({ labels }) => fingerprint(labels));
    if (!isCrowded)
      expect(firingInChat(site), `\n${site.got().join('\n')}`).toEqual(
        expect.arrayContaining(firing),
      );

    const closes = IDS.map((id): Event => ({
      action: 'close',
      id,
      severity: '',
      summary: '',
      senderAt: 0,
    }));
    play(site, model, { requests: [closes] });
    const { acks, alerts, groups, intakeAlerts } = site.wait('2h').state;
    expect(firingInChat(site), `\n${site.got().join('\n')}`).toEqual([]);
    expect([acks, alerts, groups, intakeAlerts].map(({ size }) => size)).toEqual([0, 0, 0, 0]);
    expect(pageBytes(fold(site.log).state)).toEqual(pageBytes(site.state));
  });
  await fc.assert(property, { numRuns: thorough(300, 10), examples: [RENAMED_BACK] });
});
