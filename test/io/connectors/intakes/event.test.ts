/** What holds for the events of every format: they fit into the log, and a sender's text stays text. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { batchToWire } from '../../../../src/commands/command.ts';
import { lengthOfEvent } from '../../../../src/io/connectors/intakes/event.ts';
import { INTAKE_LIMITS } from '../../../../src/io/connectors/intakes/limits.ts';
import { translate } from '../../../../src/io/connectors/intakes/translate.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import '../../../support/seed.ts';
import { thorough } from '../../../support/thorough.ts';
import { intake, KEY, mapping, RULES, translated } from './fixtures.ts';

const EVENT_LENGTH_MAX = 2 * INTAKE_LIMITS.pairsText + INTAKE_LIMITS.url + 255;

const opsgenie = (fields: object, rules = RULES) =>
  translated({ route: 'opsgenie', body: { message: 'm', ...fields } }, {}, rules).event;

const manyFields = (count: number, value: string) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`f${i}`, value]));

describe('an event', () => {
  it('has different ids for two long ids with the same beginning', () => {
    const [a, b] = ['a', 'b'].map((end) => opsgenie({ alias: 'x'.repeat(300) + end })?.id);
    expect([a?.length, a === b]).toEqual([255, false]);
    expect(opsgenie({ alias: a })?.id).toBe(a);
  });

  it.each([
    ['javascript:alert(1)', ''],
    ['file:///etc/hosts', ''],
    ['//tool.test', ''],
    ['http://', ''],
    [`http://tool.test/${'x'.repeat(INTAKE_LIMITS.url)}`, ''],
    ['HTTPS://tool.test/a b\n"<c>', 'HTTPS://tool.test/a%20b%0A%22%3Cc%3E'],
  ])('has only an HTTP or HTTPS address (%#)', (url, expected) => {
    const event = opsgenie({ details: { url } });
    expect([event?.url, event?.annotations['url'] ?? '']).toEqual([expected, expected]);
  });

  it('keeps a detail that has the name of one of its fields', () => {
    const details = { summary: 'other', description: 'd', source: 's' };
    expect(opsgenie({ details, source: 's' })?.annotations).toEqual({
      summary: 'm',
      detail_summary: 'other',
      description: 'd',
      source: 's',
    });
  });

  it('has classic names on a node that allows only those', () => {
    const event = opsgenie(
      { details: { 'Event host': 'a', '5xx': 'b' } },
      { ...RULES, classicNames: true },
    );
    expect(Object.keys(event?.annotations ?? {})).toEqual(['Event_host', '_xx', 'summary']);
  });

  it('never contains the key, even if the body repeats it', () => {
    const body = { routing_key: KEY, note: `${'x'.repeat(80)}${KEY}`, [KEY]: [KEY] };
    const settings = { labels: ['key', '{{ .routing_key }}'] };
    const events = [
      translated({ route: 'webhook', body }, settings).event,
      opsgenie({ message: KEY, details: body, source: `http://t.test/${encodeURIComponent(KEY)}` }),
    ];
    expect(JSON.stringify(events)).toContain('<key>');
    expect(JSON.stringify(events)).not.toContain('0123');
  });

  it("keeps Tocsin's labels and its summary when it has far too many labels and annotations", () => {
    const fields = manyFields(1_000, 'x'.repeat(5_000));
    const alerts = [{ labels: fields, annotations: { ...fields, summary: 's'.repeat(1_000) } }];
    const { event } = translated({ route: 'webhook', body: { alerts } });
    expect(Object.keys(event?.labels ?? {})).toHaveLength(256);
    expect(event?.labels).toMatchObject({
      intake: 'zabbix',
      intake_id: event?.id,
      severity: 'critical',
    });
    expect(event?.annotations['summary']).toHaveLength(1_000);
  });
});

const NAMES =
  'event_action dedup_key payload summary severity custom_details links href message alias details tags responders ' +
  'type name alerts labels annotations status startsAt endsAt groupKey Type Message AlarmArn NewStateValue SubscribeURL ' +
  'alert_uid title state id level url user intake __proto__ constructor toString';

const WORDS =
  'trigger resolve acknowledge resolved ok OK ALARM Notification SubscriptionConfirmation team P1 true ' +
  'http://a.test/\ud800 9999-12-31T23:59:59Z 0001-01-01T00:00:00Z {"AlarmArn":"a","NewStateValue":"ALARM"}';

const anyText = fc.oneof(
  fc.constantFrom('', ' ', '\ud800', '😀'.repeat(9_000), ...WORDS.split(' ')),
  fc.string({ unit: 'binary' }),
);
const anyName = fc.oneof({ weight: 9, arbitrary: fc.constantFrom(...NAMES.split(' ')) }, anyText);
const { object: anyObject } = fc.letrec<{ value: unknown; object: object }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.oneof(
      anyText,
      anyText,
      fc.double(),
      fc.bigInt(),
      fc.constantFrom(null, true, manyFields(300, 'x')),
    ),
    fc.array(tie('value'), { maxLength: 3 }),
    tie('object'),
  ),
  object: fc.dictionary(anyName, tie('value'), { maxKeys: 12 }),
}));

/** Adds the fields without which most bodies would be refused, or read in the last format. */
const anyBody = fc.tuple(anyObject, anyObject, anyObject, fc.nat(4)).map(([outer, a, b, form]) => ({
  ...[
    {},
    { event_action: 'trigger', payload: { summary: 's', custom_details: a, ...b } },
    { message: 'm', details: a },
    { alerts: [{ labels: a, annotations: b }, a] },
    { Type: 'Notification', Message: { AlarmArn: 'a', NewStateValue: 'ALARM', ...a } },
  ][form],
  ...outer,
}));

describe('any body', () => {
  it('gives a refusal, or a command that encodes and whose triggers have a summary', async () => {
    const templates = {
      id: '{{ .id }}',
      summary: '{{ toJson . }}',
      closed: '{{ .state }}',
      url: '{{ .url }}',
    };
    const labels = ['a', '{{ . }}', 'b', '{{ slice .title 1 }}'];
    const routes = ['webhook', 'pagerduty', 'opsgenie'] as const;
    const actions = ['close', 'acknowledge', 'message'].map((action) => ({
      action,
      alias: '\udc00',
    }));
    const property = fc.property(
      anyBody,
      fc.boolean(),
      fc.boolean(),
      (body, isMapped, classicNames) => {
        const source = intake({ labels, mapping: isMapped ? mapping(templates) : null });
        const requests = [
          ...routes.map((route) => ({ route, body })),
          ...actions.map((about) => ({ route: 'opsgenie' as const, body, opsgenie: about })),
        ];
        for (const received of requests) {
          const { events, format } = runToCompletion(
            translate(source, received, { ...RULES, classicNames }),
          );
          batchToWire({ at: 0, commands: [{ kind: 'intake', intake: 'zabbix', format, events }] });
          for (const event of events) {
            expect(event.id).not.toBe('');
            expect(lengthOfEvent(event)).toBeLessThanOrEqual(EVENT_LENGTH_MAX);
            expect(event.action !== 'trigger' || event.annotations.includes('summary')).toBe(true);
          }
        }
      },
    );
    await fc.assert(property, { numRuns: thorough(5_000, 100) });
  });
});
