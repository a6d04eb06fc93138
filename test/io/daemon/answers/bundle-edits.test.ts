/** A bundle in Telegram shows what has become of all its alerts, and its siren in Pushover rings for all of them. */

import { describe, expect, it } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import { fingerprintOf } from '../../../projections/on-call/scenario.ts';
import { ChatRig } from './chat-rig.ts';
import { PushoverRig } from './phone/pushover-rig.ts';

const FIRST_FIVE = ['V', 'W', 'X', 'Y', 'Z'];

describe('a bundle in Telegram', () => {
  /** The sixth message is a bundle of five single alerts, which it names, and of one set that it only counts. */
  async function bundled() {
    const rig = new ChatRig(`
global: {resolve_timeout: 1000h}
route: {receiver: team, group_by: [alertname], group_wait: 0s, escalation: ops}
receivers: [{name: team}]
people: [{name: ana, telegram_configs: [{api_url: 'http://127.0.0.1:1/', bot_token: '1:x', chat_id: 1, interactive: true}]}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 1h}]}]`);
    for (const name of FIRST_FIVE) rig.fire(name);
    await rig.pass();
    for (const name of ['A', 'B', 'C', 'D', 'E']) rig.fire(name);
    await rig.pass();
    rig.fire('Counted');
    await rig.pass(61_000, 1_000);
    expect(rig.messages).toHaveLength(6);
    return rig;
  }

  it('is edited after a press, also while further pages wait', async () => {
    const rig = await bundled();
    rig.fire('Next');
    await rig.pass();
    await rig.press(5, 'Acknowledge');
    await rig.pass(5_000, 1_000);
    expect(rig.look(5)[0]).toContain('5 of 6 alerts acknowledged');
  });

  it('keeps its link, and is not shown as resolved, while a counted alert fires', async () => {
    const rig = await bundled();
    for (const name of ['A', 'B', 'C', 'D', 'E']) rig.resolve(name);
    await rig.pass(10_000, 1_000);
    expect(rig.look(5)[0]).toBe('5 of 6 alerts resolved');
    expect(rig.messages[5].ackUrl).toContain('/ack/');
  });
});

describe('the siren of a bundle', () => {
  function push({ harness }: PushoverRig, all: readonly object[], isOver = false): void {
    const about = {
      annotations: [],
      startsAt: 0,
      endsAt: isOver ? harness.clock.now() : 0,
      generatorUrl: '',
    };
    const alerts = all.map((each) => ({ labels: labelsFrom(Object.entries(each)), ...about }));
    harness.node.fold([{ kind: 'alerts', source: 'client', alerts }]);
  }

  function act({ harness }: PushoverRig, kind: 'ack' | 'escalate', all: readonly object[]): void {
    const terms = kind === 'ack' && { comment: '', durationMs: null };
    harness.node.fold([
      { kind, alerts: all.map(fingerprintOf), author: 'cem', before: 2 ** 40, ...terms },
    ]);
  }

  async function ringing(alerts: readonly object[]): Promise<PushoverRig> {
    const rig = await PushoverRig.open();
    rig.configure('interactive: true', (file) =>
      file.replace('group_wait: 0s', 'group_by: [alertname], $&'),
    );
    const first = FIRST_FIVE.map((alertname) => ({ alertname }));
    push(rig, first);
    await rig.pass();
    act(rig, 'ack', first);
    push(rig, alerts);
    for (const ms of [undefined, 66_000, 12_000]) await rig.pass(ms);
    expect(rig.pushover.ringing()).toEqual(['ANA']);
    return rig;
  }

  const NAMED = ['A', 'B', 'C', 'D', 'E'].map((alertname) => ({ alertname }));
  const COUNTED = ['1', '2'].map((host) => ({ alertname: 'Counted', host }));

  it('rings until all its alerts are escalated', async () => {
    const rig = await ringing(NAMED);
    act(rig, 'escalate', NAMED.slice(0, 1));
    await rig.pass(12_000);
    expect(rig.pushover.ringing()).toContain('ANA');
    act(rig, 'escalate', NAMED);
    await rig.pass(12_000);
    expect(rig.pushover.ringing()).not.toContain('ANA');
  });

  it('rings on for the alerts that the bundle only counts, until they are acknowledged', async () => {
    const rig = await ringing([...NAMED, ...COUNTED]);
    push(rig, NAMED, true);
    await rig.pass(12_000);
    expect(rig.pushover.ringing()).toEqual(['ANA']);
    act(rig, 'ack', COUNTED);
    await rig.pass(12_000);
    expect(rig.pushover.ringing()).toEqual([]);
  });

  it('can be stopped however many alerts the bundle has', async () => {
    const many = Array.from({ length: 4_200 }, (_, i) => ({
      alertname: `Down${i % 2}`,
      host: `${i}`,
    }));
    const rig = await ringing(many);
    for (let i = 0; i < many.length; i += 600) act(rig, 'ack', many.slice(i, i + 600));
    await rig.pass(12_000);
    expect(rig.pushover.ringing()).toEqual([]);
  });
});
