import { describe, expect, it } from 'vitest';
import type { MockUser } from './description.ts';
import { condition, daily, person, step } from './example.ts';
import { notesOf, read } from './read.ts';

const methodsOf = async (user: MockUser, forbidden?: RegExp) => {
  const account = await read({
    users: [user],
    forwardings: [],
    ...(forbidden ? { forbidden } : {}),
  });
  const rules = account.people[0]?.rules.map(
    ({ method, afterMs }) => `${method} ${afterMs / 60_000}`,
  );
  return { rules, notes: notesOf(account, user.id) };
};

describe("Opsgenie's users", () => {
  it('become people with the steps of their rule for new alerts, and with international phone numbers', async () => {
    const { people } = await read();
    expect(people[0]).toEqual({
      id: 'u-ana',
      name: 'Ana Silva',
      login: 'ana@example.com',
      email: 'ana@example.com',
      rules: [
        { method: 'email', address: 'ana@example.com', afterMs: 0 },
        { method: 'app', address: null, afterMs: 0 },
        { method: 'sms', address: '+351912345678', afterMs: 60_000 },
        { method: 'call', address: '+351912345678', afterMs: 300_000 },
      ],
      shiftReminders: [{ method: 'email', aheadMs: 3_600_000 }],
      resolutionMethods: ['email'],
    });
  });

  it('keep their rules for shifts and closed alerts, and every other kind of rule is reported', async () => {
    const ana = person('ana', 'Ana');
    const steps = [step('mobile', 'phone'), step('sms', '1-5005550006', 0, false)];
    const rule = (id: string, more = {}) => ({ id, name: id, actionType: id, steps, ...more });
    const rules = [
      ...(ana.rules ?? []).slice(0, 1),
      rule('schedule-start', {
        notificationTime: ['just-before', '1-day-ago'],
        schedules: [{ type: 'schedule', id: 's-ops' }],
      }),
      rule('closed-alert', { timeRestriction: daily(9, 17) }),
      rule('schedule-end'),
      rule('acknowledged-alert'),
      rule('add-note', { enabled: false }),
    ];
    const account = await read({ users: [{ ...ana, rules }], forwardings: [] });
    expect(account.people[0]).toMatchObject({
      rules: [{ method: 'email' }],
      shiftReminders: [
        { method: 'app', aheadMs: 0 },
        { method: 'app', aheadMs: 86_400_000 },
      ],
      resolutionMethods: ['app'],
    });
    expect(notesOf(account, ana.id)).toEqual([
      expect.stringMatching(/^approximated: .*only to some.*\(schedule-start\)/),
      expect.stringMatching(/^approximated: .*only to some.*\(closed-alert\)/),
      expect.stringMatching(/^dropped: .*\(acknowledged-alert, schedule-end\)/),
    ]);
  });

  it('keep their rule for new alerts if another rule is hidden, and the hidden rule is reported', async () => {
    const ana = person('ana', 'Ana', step('voice', '1-5005550006', 5));
    expect(await methodsOf(ana, /notification-rules\/start/)).toEqual({
      rules: ['email 0', 'call 5'],
      notes: [expect.stringMatching(/^dropped: .*\(schedule-start\)/)],
    });
  });

  it('are read from every page, and blocked users and stakeholders are reported', async () => {
    const users = Array.from({ length: 103 }, (_, n) => ({
      ...person(`p${n}`, `P ${n}`),
      blocked: n > 1 && n !== 99,
    }));
    const boss = { ...person('boss', 'Boss'), role: { id: 'Stakeholder', name: 'Stakeholder' } };
    const account = await read({ users: [...users, boss] });
    expect(account.people.map(({ id }) => id)).toEqual(['u-p0', 'u-p1', 'u-p99']);
    expect(account.notes.filter(({ text }) => text.startsWith('Blocked users'))).toHaveLength(101);
  });

  it('get no step that is turned off, or whose contact method is turned off', async () => {
    const ana = person(
      'ana',
      'Ana',
      step('sms', '1-5005550006', 1, false),
      step('voice', '1-5005550006', 2),
    );
    const contacts = [{ method: 'voice', to: '1-5005550006', status: { enabled: false } }];
    expect(await methodsOf({ ...ana, contacts })).toEqual({ rules: ['email 0'], notes: [] });
  });

  it('get the steps of every rule that Opsgenie can reach, and a note for each conditional rule', async () => {
    const base = { actionType: 'create-alert', enabled: true };
    const urgent = {
      type: 'match-all-conditions',
      conditions: [condition('priority', 'equals', 'P1')],
    };
    const rules = [
      { ...base, id: 'unreachable', order: 5, steps: [step('sms', '1-5005550006', 9)] },
      { ...base, id: 'general', order: 4, steps: [step('email', 'ana@example.com')] },
      { ...base, id: 'off', order: 1, enabled: false, steps: [step('sms', '1-5005550006', 8)] },
      {
        ...base,
        id: 'urgent',
        name: 'Urgent',
        order: 2,
        criteria: urgent,
        steps: [step('voice', '1-5005550006', 1)],
      },
      {
        ...base,
        id: 'night',
        name: 'Night',
        order: 3,
        timeRestriction: daily(22, 7),
        steps: [step('voice', '1-5005550006', 1)],
      },
    ];
    expect(await methodsOf({ ...person('ana', 'Ana'), rules })).toEqual({
      rules: ['email 0', 'call 1'],
      notes: [
        expect.stringMatching(/only to some alerts.*\(Urgent\)/),
        expect.stringMatching(/\(Night\)/),
      ],
    });
  });

  it('get all their contact methods at once if their rules are hidden or turned off', async () => {
    const ana = person('ana', 'Ana', step('voice', '1-5005550006', 5));
    const rules = ['email 0', 'call 0'];
    expect(await methodsOf(ana, /notification-rules/)).toEqual({
      rules,
      notes: [expect.stringContaining('did not show')],
    });
    expect(await methodsOf({ ...ana, rules: [] })).toEqual({
      rules,
      notes: [expect.stringContaining('No notification step')],
    });
  });

  it('get their steps from the list of steps if a single rule cannot be read', async () => {
    const ana = person('ana', 'Ana', step('voice', '1-5005550006', 5), step('pigeon', 'roof'));
    expect(await methodsOf(ana, /notification-rules\/new$/)).toEqual({
      rules: ['email 0', 'call 5'],
      notes: [expect.stringMatching(/unknown kind.*\(pigeon\)/)],
    });
  });
});
