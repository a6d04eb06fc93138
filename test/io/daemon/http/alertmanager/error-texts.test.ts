/**
 * Scripts compare the beginning of Alertmanager's error texts, so those of Tocsin begin alike, and
 * then name the place.
 */

import { expect, it } from 'vitest';
import { openHarness } from '../harness.ts';
import { runAlertmanager, send } from './oracle.ts';

const silence = (changes: object): object => ({
  matchers: [{ name: 'a', value: 'b', isRegex: false, isEqual: true }],
  startsAt: '2040-01-01T00:00:00Z',
  endsAt: '2040-01-02T00:00:00Z',
  createdBy: 'alice',
  comment: 'why',
  ...changes,
});

const matcher = (name: string, value: string, isRegex = false): object =>
  silence({ matchers: [{ name, value, isRegex, isEqual: true }] });

/** Path, body, and the beginning that both have. */
const REFUSED: readonly (readonly [path: string, body: unknown, beginning: string])[] = [
  ['alerts', [{ labels: {} }], 'at least one label pair required'],
  ['alerts', [{ labels: { '': 'x' } }], 'invalid label set: invalid name ""'],
  [
    'alerts',
    [{ labels: { a: 'x' }, annotations: { '': 'x' } }],
    'invalid annotations: invalid name',
  ],
  [
    'alerts',
    [{ labels: { a: 'x' }, startsAt: '2040-01-02T00:00:00Z', endsAt: '2040-01-01T00:00:00Z' }],
    'start time must be before end time',
  ],
  ['silences', matcher('a', '(', true), 'invalid silence: invalid label matcher 0'],
  ['silences', matcher('', 'x'), 'invalid silence: invalid label matcher 0'],
  ['silences', matcher('a', ''), 'invalid silence: '],
  ['silences', silence({ endsAt: '2039-01-01T00:00:00Z' }), 'Failed to create silence: start time'],
  [
    'silences',
    silence({ startsAt: '2020-01-01T00:00:00Z', endsAt: '2021-01-01T00:00:00Z' }),
    "Failed to create silence: end time can't be in the past",
  ],
  ['silences', silence({ id: '1b5e4e0b-8e8f-4b0e-8a2e-000000000000' }), 'silence not found'],
  ['alerts?filter=x', null, 'bad matcher format: x'],
  [
    'alerts?receiver=(',
    null,
    'failed to parse receiver param: error parsing regexp: missing closing )',
  ],
];

it('a refused request gets an error that begins as that of Alertmanager', async () => {
  // REFUSED has the texts of the newest Alertmanager, and the long run asks it whether they still hold.
  const real = await runAlertmanager(
    'route: {receiver: a}\nreceivers: [{name: a}]\n',
    'alertmanager-later',
  );
  const harness = await openHarness();
  for (const [path, body, beginning] of REFUSED) {
    const target = `/api/v2/${path}`;
    const ours = body === null ? await harness.get(target) : await harness.post(target, body);
    expect([path, ours.json()]).toEqual([path, expect.stringMatching(beginningWith(beginning))]);
    if (real === null) continue;
    const theirs = await send(real.address, {
      method: body === null ? 'GET' : 'POST',
      path: target,
      headers: { 'content-type': 'application/json' },
      body: body === null ? null : JSON.stringify(body),
    });
    expect(theirs.status).toBe(ours.status);
    expect(JSON.parse(theirs.text)).toMatch(beginningWith(beginning));
  }
});

function beginningWith(text: string): RegExp {
  return new RegExp(`^${text.replace(/[()\\?]/g, '\\$&')}`);
}
