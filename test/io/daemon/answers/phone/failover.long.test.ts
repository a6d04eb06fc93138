/** Three real processes page a phone, the leader is killed, and the answer from the phone stops the escalation. */

import { expect, it, onTestFinished } from 'vitest';
import {
  configFile,
  leaderOf,
  scratch,
  start,
  together,
  tocsin,
  until,
} from '../../../../system/blackbox/program.ts';
import { AUTH_TOKEN, TwilioMock, type Call } from './twilio-mock.ts';

const ANA = '+15005550009';
const BEN = '+15005550010';

/** The start of links. Nothing listens there: the mock posts to a member, as a proxy would. */
const EXTERNAL = 'http://127.0.0.1:9';

it.each(['sms', 'call'])(
  'an answer by %s during a failover stops the escalation, and the second person is not woken',
  { timeout: 180_000 },
  async (type) => {
    const folder = await scratch();
    const twilio = await new TwilioMock().start();
    onTestFinished(() => twilio.stop());
    const phone = (to: string) => `[{${twilio.keys(to)}, type: ${type}, interactive: true}]`;
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 0s, escalation: ops}
receivers: [{name: team}]
people: [{name: ana, twilio_configs: ${phone(ANA)}}, {name: ben, twilio_configs: ${phone(BEN)}}]
escalations: [{name: ops, steps: [{notify: [ana], wait: 25s}, {notify: [ben], wait: 1h}]}]`,
    );
    const member = (name: string, ...flags: readonly string[]) =>
      start({
        config,
        dataDir: `${folder}/${name}`,
        name,
        flags: [...flags, '--external-url', EXTERNAL],
      });
    const first = await member('n1');
    const join = ['--join', first.addresses.peer];
    const all = [first, await member('n2', ...join), await member('n3', ...join)];
    await together(all);
    const leader = await leaderOf(all);
    const survivor = all.find((each) => each !== leader) ?? first;
    const read = async (path: string) =>
      (await survivor.getWhenReady(`/tocsin/v1/${path}`)) as readonly Record<string, string>[];

    await fetch(survivor.url('/api/v2/alerts'), {
      method: 'POST',
      body: JSON.stringify([{ labels: { alertname: 'Down' } }]),
    });
    await until(async () =>
      (await read('notifications')).some(
        ({ status }) => status === 'unconfirmed' || status === 'delivered',
      ),
    );
    const dueAt = Date.parse((await read('escalations'))[0]?.['nextAt'] ?? '');
    const call = twilio.calls[0] as Call;
    const secret = type === 'sms' ? twilio.codeOf(ANA) : /\/ack\/(\w+)/.exec(call.twiml)?.[1];
    await leader.kill('SIGKILL');
    if (type === 'sms') {
      twilio.reply(ANA, twilio.codeOf(ANA));
      await until(() => twilio.textsTo(ANA).length > 1);
      expect(twilio.textsTo(ANA)[1]).toBe('Acknowledged by ana.');
    } else {
      expect(await twilio.press(call, '1', survivor.url(''))).toBe('Acknowledged by ana.');
    }

    await until(() => Date.now() > dueAt + 3_000);
    expect(await read('acks')).toMatchObject([{ author: 'ana' }]);
    expect(await read('notifications')).toMatchObject([{ receiver: 'ana', status: 'delivered' }]);
    expect([...twilio.messages, ...twilio.calls].filter(({ to }) => to === BEN)).toEqual([]);
    const store = `${folder}/n${all.indexOf(survivor) + 1}`;
    const story = (await tocsin('explain', store, 'Down')).stdout;
    expect(story).toContain(type === 'sms' ? 'by SMS' : 'in a call');
    const views = await Promise.all(['notifications', 'audit', 'status'].map(read));
    const shown = [story, JSON.stringify(views), ...all.flatMap(({ log }) => log)].join('\n');
    expect(shown).not.toMatch(new RegExp(`\\b${secret}\\b|${AUTH_TOKEN}`));

    const checked = await tocsin('check', 'receiver', 'ben', '--url', survivor.url(''));
    expect(checked).toMatchObject({ code: 0, stdout: expect.stringMatching(/answers/i) as string });
  },
);
