/** A person acknowledges or escalates by pressing a key during a call. */

import { describe, expect, test } from 'vitest';
import { StatusPoller } from '../../../../../src/io/daemon/node/delivery/status-poller.ts';
import { notifiedAndTried } from '../../../../../src/io/service/queries/on-call/acks.ts';
import { entries } from '../../../../../src/projections/fold/state/store/table.ts';
import { ANA, BEN, EXTERNAL, PhoneHarness, settled } from './phone-harness.ts';
import type { Call } from './twilio-mock.ts';

/** The alert A fires, and ana has picked up the call. */
async function called(edit?: (source: string) => string, summary?: string) {
  const phone = await PhoneHarness.open('type: call, voice: Polly.Amy');
  if (edit !== undefined) phone.configure('type: call', edit);
  await phone.fire('A', summary);
  const { harness, twilio } = phone;
  const call = twilio.calls[0] as Call;
  return {
    phone,
    twilio,
    call,
    harness,
    press: (key: string) => twilio.press(call, key, harness.url),
  };
}

const withoutPolicy = (source: string): string =>
  source
    .replace(', escalation: ops', '')
    .replace('receiver: team', 'receiver: ana')
    .replace('receivers: [{name: team}]\npeople', 'receivers');

/** Runs the leader's polls of the status until `isDone`, and returns what the views say about the call. */
async function follow(phone: PhoneHarness, isDone = () => phone.state.followed.size === 0) {
  const { clock, node } = phone.harness;
  const poller = new StatusPoller({
    logger: phone.logger,
    notifiers: phone.notifiers,
    state: () => phone.state,
    now: () => clock.now(),
    report: (outcomes) => void node.fold(outcomes),
  });
  await settled(() => (clock.advance(10), poller.tick(), isDone()));
  poller.pause();
  const [[, row] = []] = entries(phone.state.notifications);
  const [[, group] = []] = entries(phone.state.groups);
  return { status: row?.status, result: row?.lastResult, ...(group && notifiedAndTried(group)) };
}

describe('a call', () => {
  test("offers both keys within Twilio's limit, however long its text is", async () => {
    const { call } = await called(undefined, '<&> '.repeat(2_000));
    expect(call.twiml).toMatch(
      /^<Response><Gather numDigits="1" [^>]*action="https:\/\/tocsin.example.com\/ack\/\w{54}\/call" method="POST"><Say loop="3" voice="Polly.Amy">[^<>]* Press 1 to acknowledge. Press 2 to escalate.<\/Say><\/Gather><\/Response>$/,
    );
  });

  test('without a policy offers only key 1, and says why key 2 does nothing', async () => {
    const { call, phone, press } = await called(withoutPolicy);
    expect(call.twiml).toContain('Press 1 to acknowledge.</Say>');
    expect(await press('2')).toMatch(/^Not escalated: .* Press 1 to acknowledge\.$/);
    expect(await press('1')).toBe('Acknowledged by ana.');
    expect(await phone.acks()).toEqual(['A by ana']);
  });

  test('has no token in its preview', async () => {
    const { call, harness, phone } = await called();
    const [[id] = []] = entries(phone.state.notifications);
    const { text } = await harness.get(`/tocsin/v1/notifications/${id}/message`);
    expect(text).toContain('Press 2 to escalate.');
    expect(text).not.toContain(/\/ack\/(\w+)/.exec(call.twiml)?.[1]);
  });
});

describe('a key', () => {
  test('1 acknowledges, and its replay does nothing after unack', async () => {
    const { call, harness, phone, twilio } = await called();
    const post = twilio.keyPost(call, '1');
    expect(await twilio.post(call, post, harness.url)).toBe('Acknowledged by ana.');
    expect(call).toMatchObject({
      status: 'completed',
      twiml: expect.stringContaining('Polly.Amy') as string,
    });
    expect(await phone.acks()).toEqual(['A by ana']);
    expect((await harness.get('/tocsin/v1/audit')).text).toContain('{"kind":"call","name":"ana"}');
    phone.unacknowledge();
    expect(await twilio.post(call, post, harness.url)).toBe('This answer was already taken.');
    expect(await phone.acks()).toEqual([]);
  });

  test('2 calls the next person once, although the request comes twice', async () => {
    const { call, harness, phone, twilio } = await called();
    const post = twilio.keyPost(call, '2');
    expect(await twilio.post(call, post, harness.url)).toBe('Escalated to ben.');
    await phone.notify();
    await twilio.post(call, post, harness.url);
    await phone.notify();
    expect(twilio.calls.map(({ to }) => to)).toEqual([ANA, BEN]);
  });

  test('says a hostile name as text', async () => {
    const { call, harness, press } = await called();
    await harness.post('/tocsin/v1/acks', { filter: '{alertname="A"}', author: '</Say><Dial>1' });
    expect(await press('1')).toMatch(/^Already acknowledged by /);
    expect(call.twiml).not.toContain('<Dial>');
  });

  test("changes nothing without Twilio's signature of this very request", async () => {
    const { call, harness, phone, twilio } = await called();
    await phone.fire('B');
    const good = twilio.keyPost(call, '1');
    const other = twilio.keyPost(twilio.calls[1] as Call, '1');
    const { index } = harness.node.view();
    for (const post of [
      twilio.keyPost(call, '1', { token: 'another token' }),
      twilio.keyPost(call, '1', { signedUrl: (url) => url.replace('tocsin.', 'other.') }),
      { ...good, init: { ...good.init, headers: {} } },
      { ...good, init: { ...good.init, body: twilio.keyPost(call, '2').init.body ?? '' } },
      { ...good, url: other.url },
    ])
      expect(await twilio.post(call, post, harness.url)).toBe(403);
    const foreign = { ...good, url: `${EXTERNAL}/ack/${'a'.repeat(54)}/call` };
    expect(await twilio.post(call, foreign, harness.url)).toBe(404);
    expect(harness.node.view().index).toBe(index);
  });

  test('is accepted if Twilio has signed the URL with its port', async () => {
    const { call, harness, twilio } = await called();
    const post = twilio.keyPost(call, '1', { signedUrl: (url) => url.replace('.com', '.com:443') });
    expect(await twilio.post(call, post, harness.url)).toBe('Acknowledged by ana.');
  });

  test('can be pressed again if the cluster had no leader for too long', async () => {
    const { harness, press } = await called();
    harness.node.isReady = false;
    let speech: string | number | undefined;
    void press('1').then((heard) => (speech = heard));
    await settled(() => (harness.clock.advance(250), speech !== undefined));
    expect(speech).toMatch(/no leader.* Press 1 to acknowledge\.$/);
    harness.node.isReady = true;
    expect(await press('1')).toBe('Acknowledged by ana.');
  });
});

describe('an interactive call has reached', () => {
  test('nobody if voicemail took it, so the next step is taken at once', async () => {
    const { call, phone, twilio } = await called();
    call.status = 'completed';
    expect(await follow(phone)).toMatchObject({
      status: 'rejected',
      result: expect.stringContaining('not delivered: no key was pressed') as string,
      notified: [],
      tried: ['ana'],
    });
    await phone.notify();
    expect(twilio.calls.map(({ to }) => to)).toEqual([ANA, BEN]);
  });

  test('a person who presses any key', async () => {
    const { phone, press } = await called();
    expect(await press('#')).toBe('That key does nothing. Press 1 to acknowledge.');
    expect(await follow(phone)).toMatchObject({ status: 'delivered', notified: ['ana'] });
    expect(await phone.acks()).toEqual([]);
  });

  test('a person who hangs up before the key is committed', async () => {
    const { call, phone, press, twilio } = await called();
    call.status = 'completed';
    const hasPolledTwice = () =>
      twilio.requests.filter((each) => each.startsWith('GET')).length > 1;
    expect(await follow(phone, hasPolledTwice)).toMatchObject({ status: 'unconfirmed' });
    await press('1');
    expect(await follow(phone)).toMatchObject({ status: 'delivered' });
  });
});

test.each([
  ['https://tocsin.example.com', false],
  ['http://203.0.113.7:9093', false],
  ['http://10.0.0.1:9093', true],
  ['http://[::1]:9093', true],
  ['http://db1:9093', true],
  ['https://tocsin.monitoring.svc.cluster.local', true],
])('the check of the way back for %s finds a problem: %s', async (url, hasProblem) => {
  const { interactive, settings, twilio } = await PhoneHarness.open('type: call');
  // For a call, the check only compares names, so nothing is sent to any of these hosts.
  const check = (text: string) => interactive.check(text, url, AbortSignal.abort());
  const problem = await check(settings.replace(twilio.origin, 'https://twilio.example.com'));
  expect(problem?.includes('set --external-url') ?? false).toBe(hasProblem);
  expect([await check(settings), await interactive.connectionOf(settings)]).toEqual([null, null]);
});

test.each([
  ['no-answer', 0],
  ['busy', 0],
  ['completed', 0],
  ['failed', 1],
])('a call that ends as %s without a key makes %i integrations fail', async (status, count) => {
  const { call, harness, phone } = await called();
  call.status = status;
  expect(await follow(phone)).toMatchObject({ status: 'rejected' });
  expect(phone.state.failures.size).toBe(count);
  for (const path of ['status', 'integrations', 'alerts/details']) {
    const answer = await harness.request(`/tocsin/v1/${path}`);
    expect([path, answer.status]).toEqual([path, 200]);
    expect([path, answer.text.includes('"failingSince":"')]).toEqual([path, count > 0]);
  }
});

test('an unanswered call resets the count of failed calls', async () => {
  const phone = await PhoneHarness.open('type: call');
  phone.configure('type: call', withoutPolicy);
  const counts: number[] = [];
  for (const [i, status] of ['failed', 'no-answer', 'failed'].entries()) {
    await phone.fire(`A${i}`);
    (phone.twilio.calls[i] as Call).status = status;
    await follow(phone);
    const [[, failure] = []] = entries(phone.state.failures);
    counts.push(failure?.count ?? 0);
  }
  expect(counts).toEqual([1, 0, 1]);
});

test('an unanswered call notifies the fallback at once', async () => {
  const { call, phone, twilio } = await called((source) =>
    withoutPolicy(source).replace('name: ana,', 'name: ana, deliver_within: 1h, fallback: ben,'),
  );
  call.status = 'no-answer';
  await follow(phone);
  await phone.notify();
  expect(twilio.calls.map(({ to }) => to)).toEqual([ANA, BEN]);
});
