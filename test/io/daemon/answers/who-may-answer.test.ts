/** A person who has left the configuration can no longer answer, and `known_people_only` refuses strangers. */

import { describe, expect, it } from 'vitest';
import { readToken, type AckLink } from '../../../../src/io/base/lib/ack-links.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { addresseeOf } from '../../../../src/io/daemon/answers/addressee.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { ChatRig, CONFIG, paged } from './chat-rig.ts';
import { ANA, PhoneHarness, STRANGER } from './phone/phone-harness.ts';
import type { Call } from './phone/twilio-mock.ts';

const renamed = (source: string): string => source.replaceAll(/\bana\b/g, 'anna');
/** Cem takes the place of ana, with another phone and another account in Slack. */
const replaced = (source: string): string =>
  source
    .replaceAll(/\bana\b/g, 'cem')
    .replace(ANA, STRANGER)
    .replaceAll('U1', 'U3');

describe.for([
  { change: 'has left', edit: replaced, reply: 'no longer in the configuration', acks: [] },
  { change: 'was renamed', edit: renamed, reply: 'Acknowledged by anna', acks: ['A by anna'] },
])('a person who $change is told "$reply"', ({ acks, edit, reply }) => {
  async function phoned(keys = ''): Promise<PhoneHarness> {
    const phone = await PhoneHarness.open(keys);
    await phone.fire('A');
    phone.configure(keys, edit);
    return phone;
  }

  it('by their link', async () => {
    const phone = await phoned();
    const [link = ''] = /\/ack\/\w+/.exec(phone.twilio.textsTo(ANA).join()) ?? [];
    expect((await phone.harness.get(link)).status).toBe(edit === replaced ? 410 : 200);
    expect((await phone.harness.request(link, { method: 'POST' })).text).toContain(reply);
    expect(await phone.acks()).toEqual(acks);
  });

  it('after a reply by SMS', async () => {
    const phone = await phoned();
    await phone.lead();
    expect(await phone.text(ANA, phone.twilio.codeOf(ANA))).toContain(reply);
    expect(await phone.acks()).toEqual(acks);
  });

  it('in a call', async () => {
    const phone = await phoned('type: call');
    const { harness, twilio } = phone;
    expect(await twilio.press(twilio.calls[0] as Call, '1', harness.url)).toContain(reply);
    expect(await phone.acks()).toEqual(acks);
  });

  it("by a private button, also if a storm has removed the notification's row", async () => {
    const [slack = ''] = /slack_configs: \[.*?\]/.exec(CONFIG) ?? [];
    const config = CONFIG.replace(/webhook_configs: \[.*?\]/, slack.replace('#ops', 'U1'));
    const rig = await paged(config);
    const press = rig.pressOf(rig.notified.indexOf('ana'), 'Acknowledge');
    rig.reload(edit(config));
    expect((await rig.deliver(press)).text).toContain(reply);
    const { state } = rig.node.view();
    expect(state.acks.size).toBe(acks.length);

    const { notifications: empty } = new ChatRig().node.view().state;
    const link = readToken('the key', press.value.slice(1)) as AckLink;
    const { hasLeft } = runToCompletion(addresseeOf({ ...state, notifications: empty }, link));
    expect(hasLeft).toBe(edit === replaced);
  });
});

describe('known_people_only', () => {
  const STRICT = CONFIG.replace('interactive: true', '$&, known_people_only: true');

  it.for(['Acknowledge', 'Escalate', 'Silence 1h'])(
    'refuses %s by a stranger who has the name of a person, and takes it from a person',
    async (label) => {
      const rig = await paged(STRICT);
      const text = await rig.press(0, label, { userId: 'U9', userName: 'ben' });
      expect(text).toMatch(/^Nothing changed: only people in the configuration .* slack_id/);
      const { acks, silences } = rig.node.view().state;
      expect([acks.size, silences.size, rig.notified.length]).toEqual([0, 0, 2]);
      expect((await rig.deliver(rig.pressOf(0, label))).result).toBe('done');
    },
  );

  it('applies to earlier messages, and a replay of a refused press never takes effect', async () => {
    const rig = await paged();
    rig.reload(replaced(STRICT));
    const press = rig.pressOf(0, 'Acknowledge');
    expect((await rig.deliver(press)).result).toBe('unchanged');
    rig.reload(CONFIG);
    expect((await rig.deliver(press)).result).toBe('repeated');
  });

  it('is refused without interactive', () => {
    const read = readConfig(STRICT.replace('interactive: true, ', ''), { file: 'c.yml' });
    expect(JSON.stringify(read)).toContain('known_people_only needs interactive: true');
  });
});
