/** A person may have no channel, but only while no page can lead to that person. */

import { expect, it } from 'vitest';
import type { Command } from '../../../../../src/commands/command.ts';
import { readConfig } from '../../../../../src/io/config/read.ts';
import { NOON, openHarness } from '../harness.ts';

const HOUR = 3_600_000;
const CHANNEL = { webhook_configs: [{ url: 'http://127.0.0.1:1/' }] };
const UNTIL = { endsAt: new Date(NOON + HOUR).toISOString(), author: 'fay' };
const ANN = 'definitions/people/ann';
const turns = (...people: unknown[]) => ({
  rotations: [{ people, start: '2020-01-06T09:00', shift: '1w' }],
});

/** Each request names the person `ann`. */
const DUTIES = [
  ['the schedule', 'PUT', 'definitions/schedules/s', turns(['fay', 'ann'])],
  ['the policy', 'PUT', 'definitions/escalations/e', { steps: [{ notify: ['ann'] }] }],
  ['the override', 'POST', 'schedules/office/overrides', { person: 'ann', ...UNTIL }],
  ['the absence', 'POST', 'people/fay/away', { cover: 'ann', ...UNTIL }],
  ['an open page', 'POST', 'pages', { to: 'ann', summary: 'help', author: 'fay' }],
] as const;

function readFile(people: readonly object[], onCall = 'fay') {
  const file = {
    route: { receiver: 'team' },
    receivers: [{ name: 'team' }],
    people: [{ name: 'fay', ...CHANNEL }, ...people],
    schedules: [{ name: 'office', ...turns(onCall) }],
  };
  return readConfig(JSON.stringify(file), { file: 'tocsin.yml' });
}

async function open() {
  const harness = await openHarness();
  /** Folds a file with these further people, and returns whether the fold has applied the file. */
  const reload = (...people: object[]): boolean => {
    const read = readFile(people);
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    harness.node.fold([{ kind: 'config', ...read.command }]);
    return harness.node.view().state.config?.command.source === read.command.source;
  };
  const send = async (method: string, path: string, body?: object): Promise<string> => {
    const answer = await harness.request(`/tocsin/v1/${path}`, {
      method,
      body: JSON.stringify(body),
    });
    return `${answer.status} ${answer.text}`;
  };
  /** Lets `rival` commit between the validation of the next request and its entry, as a request on another member can. */
  const overtakeWith = (rival: () => Promise<unknown>): void => {
    const propose = harness.node.propose.bind(harness.node);
    harness.node.propose = async (commands: readonly Command[]) => {
      harness.node.propose = propose;
      await rival();
      return propose(commands);
    };
  };
  reload();
  return { harness, overtakeWith, reload, send };
}

it.each(DUTIES)(
  '%s needs a channel, whichever request comes first',
  async (duty, method, path, body) => {
    const { overtakeWith, reload, send } = await open();
    expect(await send('PUT', ANN, {})).toMatch(/^201/);
    expect(await send(method, path, body)).toMatch(/^400 .*ann.* has no channel.*first give/);

    await send('PUT', ANN, CHANNEL);
    overtakeWith(() => send(method, path, body));

    expect(await send('PUT', ANN, {})).toMatch(
      new RegExp(`^400 .*needs a channel, because ${duty}`),
    );
    expect(reload({ name: 'ann' })).toBe(false);
  },
);

it.each(DUTIES)(
  '%s that loses the race with the removal of the channel says so',
  async (_, method, path, body) => {
    const { harness, overtakeWith, send } = await open();
    await send('PUT', ANN, CHANNEL);
    overtakeWith(() => send('PUT', ANN, {}));

    expect(await send(method, path, body)).toMatch(
      path === 'pages' ? /is not paged/ : /^400 .*has no channel/,
    );
    expect(harness.node.view().state.overrides.size).toBe(0);
  },
);

it('an override keeps a removed person from returning without a channel, until the override ends', async () => {
  const { harness, reload, send } = await open();
  reload({ name: 'ann', ...CHANNEL });
  await send('POST', 'schedules/office/overrides', { person: 'ann', ...UNTIL });
  expect([reload({ name: 'ann' }), reload()]).toEqual([false, true]);

  expect(await send('PUT', ANN, {})).toContain('cancel that override');
  harness.clock.advance(HOUR);
  expect(await send('PUT', ANN, {})).toMatch(/^201/);
});

it('is no successor, and is not offered for a page by hand', async () => {
  const { send } = await open();
  await send('PUT', ANN, {});
  await send('PUT', 'definitions/people/bob', CHANNEL);

  expect(await send('POST', 'people/bob/leave', { successor: 'ann' })).toMatch(
    /^400 \{"detail":"successor: .*has no channel/,
  );
  expect(await send('GET', 'pages')).not.toContain('"ann"');
});

it('a file is refused at the place that names the person', () => {
  expect(readFile([{ name: 'ann' }], 'ann')).toMatchObject({
    problems: [{ path: 'schedules[0].rotations[0].people[0]' }],
  });
});
