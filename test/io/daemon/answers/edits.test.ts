/** Messages with buttons stay true, and the leader keeps the connections for answers open. */

import { describe, expect, it } from 'vitest';
import { downConnections } from '../../../../src/projections/fold/alerting/answers/connections.ts';
import { ChatRig, CONFIG, HOUR, MINUTE, paged, print } from './chat-rig.ts';

const AS_SENT = ['', 'Acknowledge', 'Escalate', 'Silence 1h'];

function acknowledge(rig: ChatRig, alerts: readonly string[], durationMs: number | null = null) {
  const before = rig.node.view().index + 1;
  rig.fold([{ kind: 'ack', alerts, author: 'ben', comment: '', durationMs, before }]);
}

describe('a message', () => {
  it('follows an acknowledgement from elsewhere, its expiry, and the resolution', async () => {
    const rig = await paged();
    expect([rig.look(0), rig.editAttempts]).toEqual([AS_SENT, 0]);
    acknowledge(rig, [print('A')], MINUTE);
    await rig.pass();
    expect(rig.look(0)).toEqual([
      'Acknowledged by ben',
      'Take over',
      'Unacknowledge',
      'Escalate',
      'Silence 1h',
    ]);
    await rig.pass(2 * MINUTE, 10_000);
    expect(rig.look(0)).toEqual(AS_SENT);
    rig.resolve('A');
    await rig.pass(HOUR, MINUTE);
    expect([rig.look(0), rig.messages[0]?.editCount]).toEqual([['Resolved'], 3]);
    expect(rig.node.view().state.messages.size).toBe(0);
  });

  it('counts its alerts when they differ', async () => {
    const rig = new ChatRig();
    for (const name of ['A', 'B', 'C']) rig.fire(name);
    await rig.pass();
    rig.resolve('A');
    acknowledge(rig, [print('B')]);
    await rig.pass();
    expect(rig.look(0)[0]).toBe('1 of 3 alerts resolved; 1 of 3 alerts acknowledged by ben');
  });

  it('counts an alert once that is both acknowledged and silenced', async () => {
    const rig = await paged();
    await rig.press(0, 'Acknowledge');
    await rig.press(0, 'Silence 1h');
    expect(rig.look(0)).toEqual([
      'Acknowledged by ana (also silenced)',
      'Take over',
      'Unacknowledge',
    ]);
  });

  it('says that another alert inhibits its alert, and keeps its buttons', async () => {
    const rule = `{source_matchers: ['alertname="B"'], target_matchers: ['alertname="A"']}`;
    const rig = await paged(`${CONFIG}inhibit_rules: [${rule}]`);
    rig.fire('B', 'network');
    await rig.pass();
    expect(rig.look(0)).toEqual(AS_SENT.with(0, 'Inhibited by another alert'));
  });

  it('does not say "Resolved" of an alert that has returned', async () => {
    const rig = await paged();
    rig.resolve('A');
    await rig.pass();
    rig.fire('A');
    await rig.pass();
    expect(rig.look(0)).toEqual(AS_SENT);
  });

  it('covers an alert without a policy that returns before the chat is notified of its resolution', async () => {
    const rig = await paged(CONFIG.replace(', escalation: ops', ''));
    const press = rig.pressOf(0, 'Acknowledge');
    const dip = async (ms: number): Promise<void> => {
      rig.resolve('A');
      await rig.pass(ms, 1_000);
      rig.fire('A');
      await rig.pass(2 * MINUTE, 10_000);
    };
    await dip(1_000);
    expect([rig.messages.length, rig.look(0)]).toEqual([1, ['', 'Acknowledge', 'Silence 1h']]);
    expect(await rig.press(0, 'Acknowledge')).toContain('Acknowledged by ana');
    expect(rig.look(0)).toEqual([
      'Acknowledged by ana',
      'Take over',
      'Unacknowledge',
      'Silence 1h',
    ]);

    await dip(2 * MINUTE);
    expect(rig.look(1)).toEqual(['', 'Acknowledge', 'Silence 1h']);
    expect((await rig.deliver(press)).result).toBe('unchanged');
  });

  it('of the receiver of a route can acknowledge an alert whose escalation has started again', async () => {
    const rig = await paged(CONFIG.replace('notify: [chat, ana]', 'notify: [ana]'));
    await rig.press(0, 'Acknowledge');
    rig.resolve('A');
    await rig.pass();
    rig.fire('A');
    await rig.pass(2 * MINUTE, 10_000);
    expect([rig.messages.length, rig.look(0)]).toEqual([1, AS_SENT]);
    await rig.press(0, 'Acknowledge');
    await rig.pass(HOUR, MINUTE);
    expect(rig.notified).not.toContain('ben');
  });

  it('gets its buttons back when a silence ends', async () => {
    const rig = await paged();
    await rig.press(0, 'Silence 1h');
    expect(rig.look(0)).toEqual(['Silenced by ana', 'Acknowledge']);
    await rig.pass(HOUR + MINUTE, MINUTE);
    expect(rig.look(0)).toEqual(AS_SENT);
  });

  it('is edited after its receiver was renamed, and days later', async () => {
    const rig = await paged();
    rig.reload(CONFIG.replaceAll(/\bchat\b(?!\.)/g, 'room'));
    await rig.pass(72 * HOUR, HOUR);
    rig.resolve('A');
    await rig.pass();
    expect(rig.look(0)).toEqual(['Resolved']);
  });

  it('has no Escalate without a policy', async () => {
    const rig = await paged(CONFIG.replace(', escalation: ops', ''));
    expect(rig.look(0)).toEqual(['', 'Acknowledge', 'Silence 1h']);
  });
});

describe('edits', () => {
  it('keep to the pace of the service, and a pressed message goes first', async () => {
    const rig = new ChatRig();
    const teams = Array.from({ length: 30 }, (_, i) => `t${i}`);
    for (const team of teams) rig.fire('A', team);
    await rig.pass();
    acknowledge(
      rig,
      teams.map((team) => print('A', team)),
    );
    await rig.pass(10_000);
    expect(rig.editAttempts).toBeLessThanOrEqual(15);
    const waiting = rig.messages.findLastIndex(({ editCount }) => editCount === 0);
    await rig.press(waiting, 'Acknowledge');
    await rig.pass(500);
    expect(rig.look(waiting)[0]).toBe('Acknowledged by ben');
    await rig.pass(20_000);
    expect(rig.messages.map(({ editCount }) => editCount)).toEqual(teams.map(() => 1));
  });

  it('wait as long as the service asks, and are then made', async () => {
    const rig = await paged();
    const delivered = rig.editResult;
    rig.editResult = { result: 'retry', status: 429, detail: '', retryAfterMs: 30_000 };
    await rig.press(0, 'Acknowledge');
    rig.editResult = delivered;
    await rig.pass(25_000, 1_000);
    expect(rig.editAttempts).toBe(1);
    await rig.pass(10_000, 1_000);
    expect(rig.look(0)[0]).toBe('Acknowledged by ana');
  });

  it.each([
    { status: 200, detail: 'token_expired', obstacle: 'invalid-credentials' },
    { status: 200, detail: 'not_in_channel', obstacle: 'forbidden' },
    { status: 407, detail: 'from a proxy' },
  ] as const)('are made later after the refusal $detail', async (refusal) => {
    const rig = await paged();
    const delivered = rig.editResult;
    rig.editResult = { result: 'rejected', ...refusal };
    await rig.press(0, 'Acknowledge');
    await rig.pass(20_000, 5_000);
    expect(rig.editAttempts).toBe(1);
    rig.editResult = delivered;
    await rig.pass(20_000, 5_000);
    expect([rig.look(0)[0], rig.node.view().state.obstacles.size]).toEqual([
      'Acknowledged by ana',
      0,
    ]);
  });

  it('are not repeated if the service refuses them for good', async () => {
    const rig = await paged();
    rig.editResult = { result: 'rejected', status: 200, detail: 'message_not_found' };
    await rig.press(0, 'Acknowledge');
    await rig.pass(10 * MINUTE, 10_000);
    expect(rig.editAttempts).toBe(1);
  });
});

describe('a connection', () => {
  const problems = ({ node }: ChatRig) =>
    downConnections(node.view().state).map(({ integration, problem }) => [integration, problem]);

  it('is recorded as down only if it stays down, and comes back by itself', async () => {
    const rig = await paged();
    rig.cutOff('invalid_auth');
    await rig.pass(2_000);
    expect(problems(rig)).toEqual([]);
    await rig.pass(3_000);
    expect(problems(rig)).toEqual([['chat/slack[0]', 'invalid_auth']]);
    rig.refusal = null;
    await rig.pass(11_000);
    expect([problems(rig), rig.isConnected]).toEqual([[], true]);
  });

  it('follows the leadership and the configuration', async () => {
    const rig = await paged();
    rig.node.isLeading = false;
    await rig.pass();
    expect(rig.isConnected).toBe(false);
    rig.node.isLeading = true;
    await rig.pass();
    expect(rig.isConnected).toBe(true);
    rig.reload(CONFIG.replace(', socket_token: xapp-1, interactive: true', ''));
    await rig.pass();
    expect([rig.isConnected, rig.node.view().state.connections.size]).toEqual([false, 0]);
  });
});
