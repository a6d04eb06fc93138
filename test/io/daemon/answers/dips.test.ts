/** What the press of a button does during a dip, in which an alert is resolved before it fires again. */

import { expect, it } from 'vitest';
import { ChatRig, HOUR, MINUTE, paged, print } from './chat-rig.ts';

/** Ana acknowledges A for eight hours, and A resolves. Returns a press from before the message was edited. */
async function pressInDip(label: string) {
  const rig = await paged();
  const terms = { author: 'ana', comment: '', durationMs: 8 * HOUR, before: 2 ** 40 };
  rig.fold([{ kind: 'ack', alerts: [print('A')], ...terms }]);
  await rig.pass();
  const press = rig.pressOf(0, label);
  rig.resolve('A');
  await rig.pass(3 * MINUTE, MINUTE);
  rig.notified.length = 0;
  const { text } = await rig.deliver(press);
  await rig.pass();
  expect(rig.notified).toEqual([]);
  rig.fire('A');
  await rig.pass();
  return { rig, text };
}

it('Unacknowledge pages step 1 when the alert returns', async () => {
  const { rig, text } = await pressInDip('Unacknowledge');
  expect(text).toBe('The acknowledgement is withdrawn.');
  expect(rig.notified).toContain('ana');
});

it('Escalate pages the next step when the alert returns', async () => {
  const { rig, text } = await pressInDip('Escalate');
  expect(text).toBe(
    'This is not firing, so nobody is paged now. If it fires again within 27m, it escalates at once.',
  );
  expect(rig.notified).toContain('ben');
});

it('Silence 1h covers the return of the alert', async () => {
  const { rig, text } = await pressInDip('Silence 1h');
  expect([text, rig.notified]).toEqual(['Silenced for 1 hour.', []]);
});

it('Silence 1h covers an alert of the message whose acknowledgement has ended with it', async () => {
  const rig = new ChatRig();
  for (const name of ['A', 'B']) rig.fire(name);
  await rig.pass();
  await rig.press(0, 'Acknowledge');
  rig.resolve('B');
  await rig.pass(3 * MINUTE, MINUTE);
  await rig.press(0, 'Silence 1h');
  rig.notified.length = 0;
  rig.fire('B');
  await rig.pass(20 * MINUTE, MINUTE);
  expect(rig.notified).toEqual([]);
});

it('Silence 1h leaves out the resolved alerts that exceed its limit, and says so', async () => {
  const rig = new ChatRig();
  const names = Array.from({ length: 102 }, (_, i) => `A${i}`);
  for (const name of names) rig.fire(name);
  await rig.pass();
  for (const name of names.slice(1)) rig.resolve(name);
  expect(await rig.press(0, 'Silence 1h')).toBe(
    'Silenced for 1 hour. This does not cover 2 resolved alerts, because the limit is 100 alerts.',
  );
});
