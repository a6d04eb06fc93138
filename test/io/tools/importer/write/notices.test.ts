/** How people get shift notices and resolutions. */

import { expect, it } from 'vitest';
import type { Method, Person } from '../../../../../src/io/tools/importer/account.ts';
import { converted, MINUTE, noted, person, policy, rule, step, TWILIO } from './accounts.ts';

const EMAIL = { email: { email_configs: [{}] } };
const PHONE = { sms: { twilio_configs: [TWILIO] }, call: { twilio_configs: [TWILIO] } };
const APP = { app: { ntfy_configs: [{ topic: '${secret}' }] } };
const rules = [rule('email'), rule('sms'), rule('call')];
const reminder = (method: Method, minutes = 60) => ({ method, aheadMs: minutes * MINUTE });

function written(ana: Partial<Person>, template?: object, urgency: 'high' | 'low' = 'high') {
  const policies = [policy('ops', [step(['ana'], 60)], { urgency })];
  const conversion = converted({ people: [person('ana', ana)], policies }, template);
  return { ana: conversion.definitions.people[0], conversion };
}

it.each([
  [[60], '1h', []],
  [[0], '5m', []],
  [[15, 1440, 0], '1d', ['ana']],
])('reminders %j minutes before a shift become the notice %s', (minutes, notice, subjects) => {
  const { ana, conversion } = written({ shiftReminders: minutes.map((m) => reminder('email', m)) });
  expect(ana).toMatchObject({ shift_notice: notice });
  expect(noted(conversion, 'approximated', 'earliest reminder')).toEqual(subjects);
});

it('a reminder by e-mail does not become an SMS', () => {
  const ana = { rules, shiftReminders: [reminder('email')] };
  expect(written(ana, { ...EMAIL, ...PHONE }).ana).toMatchObject({
    shift_notice: '1h',
    twilio_configs: [{ urgency: 'high' }, { type: 'call' }],
  });
  const onlyPhone = written(ana, PHONE);
  const smsForLowUrgency = written(ana, { ...EMAIL, ...PHONE }, 'low');
  for (const each of [onlyPhone, smsForLowUrgency]) {
    expect(each.ana).not.toHaveProperty('shift_notice');
    expect(each.ana).not.toHaveProperty('twilio_configs.0.urgency');
    expect(noted(each.conversion, 'dropped', 'no shift notices')).toEqual(['ana']);
  }
});

it('a reminder by SMS stays an SMS, and a note names other methods', () => {
  const bySms = written({ rules, shiftReminders: [reminder('sms')] }, PHONE);
  const byApp = written({ rules: [rule('app')], shiftReminders: [reminder('email')] }, APP);
  expect([bySms.ana, byApp.ana]).toMatchObject([{ shift_notice: '1h' }, { shift_notice: '1h' }]);
  expect(noted(bySms.conversion, 'approximated', 'shift notice')).toEqual([]);
  expect(noted(byApp.conversion, 'approximated', 'shift notice')).toEqual([
    'ana: app in place of e-mail',
  ]);
});

it('a rule for closed alerts sets send_resolved on the channels of its method, but not on a call', () => {
  const resolutionMethods = ['email', 'call'] as const;
  const { ana, conversion } = written({ rules, resolutionMethods }, { ...EMAIL, ...PHONE });
  expect(ana).toMatchObject({ email_configs: [{ send_resolved: true }] });
  expect(JSON.stringify(ana?.['twilio_configs'])).not.toContain('send_resolved');
  expect(noted(conversion, 'dropped', 'closed alerts')).toEqual(['ana: call']);
});

it("the template's own send_resolved stays", () => {
  const template = { email: { email_configs: [{ send_resolved: false }] } };
  const { ana, conversion } = written({ resolutionMethods: ['email'] }, template);
  expect(ana).toMatchObject({ email_configs: [{ send_resolved: false }] });
  expect(noted(conversion, 'dropped', 'closed alerts')).toEqual(['ana: e-mail']);
});
