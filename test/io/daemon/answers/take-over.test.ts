/** Take over and held acknowledgements, in a chat and on the page of a link. */

import { describe, expect, it } from 'vitest';
import { entries } from '../../../../src/projections/fold/state/store/table.ts';
import { ChatRig, CONFIG, MINUTE, paged } from './chat-rig.ts';
import { ANA, PhoneHarness } from './phone/phone-harness.ts';

const BY_CEM = { userId: 'U2', userName: 'cem' };

const withHold = (source: string): string =>
  source
    .replace('name: ops,', '$& ack_hold: 1h,')
    .replace(/group_by: \[\w+\]/, 'group_by: [alertname]');

const authors = ({ node }: Pick<ChatRig, 'node'>): readonly string[] =>
  [...entries(node.view().state.acks)]
    .map(([, { author, isHeld }]) => (isHeld ? `held by ${author}` : author))
    .sort();

describe('in a chat', () => {
  it('Take over makes the user the author, and a second press changes nothing', async () => {
    const rig = await paged();
    await rig.press(0, 'Acknowledge');
    expect(await rig.press(0, 'Take over', BY_CEM)).toBe('Taken over by cem from ana.');
    expect(rig.look(0)[0]).toBe('Acknowledged by cem');
    expect(await rig.press(0, 'Take over', BY_CEM)).toBe('You have already acknowledged this.');
  });

  it('Take over of an alert that nobody has any more acknowledges the alert', async () => {
    const rig = await paged();
    await rig.press(0, 'Acknowledge');
    const late = rig.pressOf(0, 'Take over', BY_CEM);
    await rig.press(0, 'Unacknowledge');
    expect((await rig.deliver(late)).text).toBe('Acknowledged by cem.');
  });

  it.for(['Acknowledge', 'Take over'])(
    'a held alert shows its hold, which %s replaces',
    async (label) => {
      const rig = new ChatRig(withHold(CONFIG));
      rig.fire('A', 'db', { host: 'db-1' });
      await rig.pass();
      await rig.press(0, 'Acknowledge');
      rig.fire('A', 'db', { host: 'db-2' });
      await rig.pass(2 * MINUTE, 10_000);
      expect(rig.look(1)[0]).toBe(
        '1 of 2 alerts acknowledged by ana; 1 of 2 alerts held by ana until 2026-01-05 13:00 UTC',
      );
      await rig.press(1, label, BY_CEM);
      expect(authors(rig)).toEqual([label === 'Acknowledge' ? 'ana' : 'cem', 'cem']);
    },
  );
});

describe('on the page of a link', () => {
  /** Ana was paged for A, and cem has acknowledged it. */
  async function acknowledgedByCem() {
    const phone = await PhoneHarness.open();
    const { harness, twilio } = phone;
    phone.configure('', withHold);
    await phone.fire('A', 'it is down', { host: 'db-1' });
    const acknowledge = () =>
      harness.post('/tocsin/v1/acks', { filter: '{alertname="A"}', author: 'cem', take: true });
    await acknowledge();
    /** Opens the newest link of ana, and submits `form` if it is given. */
    const open = async (form?: string): Promise<string> => {
      const link =
        twilio
          .textsTo(ANA)
          .join()
          .match(/\/ack\/\w+/g)
          ?.at(-1) ?? '';
      const post = { method: 'POST', body: new URLSearchParams(form) };
      return (await harness.request(link, form === undefined ? {} : post)).text;
    };
    return { acknowledge, harness, open, phone };
  }

  it('only Take over changes the author, and reloading the page does not take over again', async () => {
    const { acknowledge, harness, open } = await acknowledgedByCem();
    expect(await open('')).toMatch(/Already acknowledged by cem.*value="take">Take over as ana/s);
    const page = await open('action=take&shown=1');
    expect(page).toContain('Taken over by ana from cem.');
    expect(page).not.toContain('value="take"');
    await acknowledge();
    await open('action=take&shown=1');
    expect(authors(harness)).toEqual(['cem']);
  });

  it('a held alert shows its hold, which Acknowledge replaces', async () => {
    const { harness, open, phone } = await acknowledgedByCem();
    harness.clock.advance(4 * MINUTE);
    await harness.post('/api/v2/alerts', [{ labels: { alertname: 'A', host: 'db-2' } }]);
    harness.clock.advance(MINUTE);
    await phone.notify();
    expect(await open()).toMatch(
      /1 alert held by cem.*Acknowledge as ana.*it is held until .*, because cem acknowledged/s,
    );
    await open('');
    expect(authors(harness)).toEqual(['ana', 'cem']);
  });
});
