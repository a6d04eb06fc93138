/** What the press of a button does, and which presses change nothing. */

import { describe, expect, it } from 'vitest';
import { actorText } from '../../../../src/commands/actor.ts';
import { rowsOf } from '../../../../src/projections/fold/state/store/paged-table.ts';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { CONFIG, HOUR, MINUTE, paged, type ChatRig } from './chat-rig.ts';

const authors = ({ node }: ChatRig) =>
  [...entries(node.view().state.acks)].map(([, { author }]) => author);

describe('a press', () => {
  it('acknowledges as the person with that id, and stops the escalation', async () => {
    const rig = await paged();
    expect(await rig.press(0, 'Acknowledge')).toBe('Acknowledged by ana.');
    await rig.pass(20 * MINUTE, MINUTE);
    expect(rig.notified.toSorted()).toEqual(['ana', 'chat']);
    const audit = [...rowsOf(rig.node.view().state.audit)].map(([, { actor }]) => actorText(actor));
    expect(audit.at(-1)).toBe('ana in Slack');
  });

  it('acknowledges as the person whose channel is the private chat of that user', async () => {
    const rig = await paged();
    const channel = "slack_configs: [{api_url: 'http://127.0.0.1:1/', channel: U2}]";
    rig.reload(CONFIG.replace('{name: ben,', `{name: ben, ${channel},`));
    await rig.press(0, 'Acknowledge', { userId: 'U2', userName: 'benny' });
    expect(authors(rig)).toEqual(['ben']);
  });

  it('tells the second person who has it already', async () => {
    const rig = await paged();
    const late = rig.pressOf(0, 'Acknowledge', { userId: 'U2', userName: 'cem' });
    await rig.press(0, 'Acknowledge');
    expect((await rig.deliver(late)).text).toBe(
      'Already acknowledged by ana. To handle it yourself, press Take over.',
    );
    expect(authors(rig)).toEqual(['ana']);
  });

  it.for([
    ['cem\n\u202Ex', 'cem  x'],
    ['ana', 'ana (Slack)'],
    ['ben', 'ben (Slack)'],
    ['Ben', 'Ben (Slack)'],
    ['ben\u200B', 'ben (Slack)'],
    ['b\u00ADe\u2060n\u3164', 'ben (Slack)'],
    ['ben\u200D', 'ben\u200D (Slack)'],
    ['b\u0435n', 'b\u0435n (Slack)'],
    ['ｂｅｎ.', 'ｂｅｎ. (Slack)'],
    ['Иван', 'Иван'],
    ['\u200B', 'U9'],
    ['', 'U9'],
  ])('by the chat user %j has the author %j', async ([userName, author]) => {
    const rig = await paged();
    await rig.press(0, 'Acknowledge', { userId: 'U9', userName });
    expect(authors(rig)).toEqual([author]);
  });

  it('escalates at once, and ends the acknowledgement', async () => {
    const rig = await paged();
    await rig.press(0, 'Acknowledge');
    expect(await rig.press(0, 'Escalate')).toBe('Escalated to ben.');
    expect([rig.notified.at(-1), authors(rig)]).toEqual(['ben', []]);
  });

  it.for([0, 1_000, 2_000, 3_000, 4_000])(
    'takes one step for a double tap on Escalate that begins after %i ms',
    async (ms) => {
      const rig = await paged();
      await rig.pass(ms);
      await rig.press(0, 'Escalate');
      await rig.pass(2_000);
      const second = rig.pressOf(0, 'Escalate');
      expect((await rig.deliver(second)).text).toBe(
        'You have just escalated this. For a further step, press again in 5 seconds.',
      );
      await rig.pass(5_000);
      expect((await rig.deliver(second)).result).toBe('repeated');
      expect(rig.notified.slice(2)).toEqual(['ben']);
      expect(await rig.press(0, 'Escalate')).toBe('Escalated to chat, ana.');
    },
  );

  it('takes a further step for the Escalate of another person', async () => {
    const rig = await paged();
    await rig.press(0, 'Escalate');
    const byCem = { userId: 'U2', userName: 'cem' };
    expect(await rig.press(0, 'Escalate', byCem)).toBe('Escalated to chat, ana.');
  });

  it('silences the alerts of its message for an hour, and no newer alert', async () => {
    const rig = await paged();
    rig.fire('B');
    expect(await rig.press(0, 'Silence 1h')).toContain('This does not cover 1 newer alert');
    const silences = [...entries(rig.node.view().state.silences)].map(([, row]) => [
      row.matchers.map(({ name, op, value }) => name + op + value).join(),
      row.endsAt - row.startsAt,
    ]);
    expect(silences).toEqual([['alertname=A,team=db', HOUR]]);
  });

  it('can be handed in again after the cluster has refused it', async () => {
    const rig = await paged();
    const press = rig.pressOf(0, 'Acknowledge');
    rig.node.refusal = { ok: false, code: 'not-leader', message: 'no leader' };
    expect((await rig.deliver(press)).result).toBe('unavailable');
    rig.node.refusal = null;
    expect((await rig.deliver(press)).result).toBe('done');
  });
});

describe('nothing changes', () => {
  it('by a replay, also after the acknowledgement was withdrawn', async () => {
    const rig = await paged();
    const press = rig.pressOf(0, 'Acknowledge');
    await rig.deliver(press);
    await rig.pass();
    await rig.press(0, 'Unacknowledge');
    expect((await rig.deliver(press)).result).toBe('repeated');
    expect(authors(rig)).toEqual([]);
  });

  it('by the second of two copies that arrive at once', async () => {
    const rig = await paged();
    const press = rig.pressOf(0, 'Silence 1h');
    await Promise.all([rig.deliver(press), rig.deliver(press)]);
    expect(rig.node.view().state.silences.size).toBe(1);
  });

  it('by a value from another cluster, a damaged value, or an expired value', async () => {
    const rig = await paged();
    const other = await paged(CONFIG, 'another key');
    const own = rig.pressOf(0, 'Acknowledge');
    const { value } = own;
    const values = [other.pressOf(0, 'Acknowledge').value, value.slice(0, -2), `x${value}`, ''];
    for (const each of values)
      expect((await rig.deliver({ ...own, value: each })).text).toContain('not from this alerter');
    await rig.pass(25 * HOUR, HOUR);
    expect((await rig.deliver(own)).text).toContain('over 24 hours old');
    expect([authors(rig), rig.node.view().state.answers.size]).toEqual([[], 0]);
  });

  it('for a later occurrence of the alert', async () => {
    const rig = await paged();
    const press = rig.pressOf(0, 'Acknowledge');
    rig.resolve('A');
    await rig.pass(HOUR, MINUTE);
    rig.fire('A');
    await rig.pass();
    expect((await rig.deliver(press)).text).toBe(
      'This alert has resolved and fired again. If you have no newer message to answer, use the web interface.',
    );
    expect(authors(rig)).toEqual([]);
  });
});

it('an answer is forgotten once its message has expired', async () => {
  const rig = await paged();
  await rig.press(0, 'Acknowledge');
  await rig.pass(24 * HOUR, HOUR);
  expect(rig.node.view().state.answers.size).toBe(1);
  await rig.pass(2 * HOUR, HOUR);
  expect(rig.node.view().state.answers.size).toBe(0);
});
