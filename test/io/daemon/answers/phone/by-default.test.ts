/** The SMS and calls of a person take answers whenever they can arrive, however old the person is. */

import { expect, onTestFinished, test } from 'vitest';
import { definitionKey } from '../../../../../src/commands/config/definitions.ts';
import { readDefinition } from '../../../../../src/io/config/definitions/read.ts';
import { globalIn, readConfig } from '../../../../../src/io/config/read.ts';
import { startDefinitions } from '../../../../../src/io/daemon/app/config/follow-global.ts';
import { realClock, realRandom } from '../../../../../src/io/daemon/app/process/system-ports.ts';
import { interactiveIntegrations } from '../../../../../src/projections/fold/alerting/answers/interactive.ts';
import { configOf } from '../../../../../src/projections/fold/state/match/routing.ts';
import { existing } from '../../../../../src/projections/fold/state/store/table.ts';
import { define } from '../../../../support/scenario-definitions.ts';
import { twilioProvider } from '../../http/me/rig.ts';
import { ANA, BEN, EXTERNAL, PhoneHarness, settled } from './phone-harness.ts';
import { OUR_NUMBER, type Call } from './twilio-mock.ts';

const OFFICE = 'http://10.0.0.7:9093';
const SMS = 'twilio[0]';
const CALL = 'twilio[1]';

const ofBoth = (channels: readonly string[]): readonly string[] =>
  ['ana', 'ben'].flatMap((name) => channels.map((each) => `${name}/${each}`));

/** ana is a person of the API, and ben is a person of the file. Each has an SMS and a call, and both are paged. */
async function open(keys: object = {}) {
  const phone = await PhoneHarness.open();
  const { harness, logger, twilio } = phone;
  const apply = (externalUrl: string, from = OUR_NUMBER): void => {
    const source = `global: {${twilioProvider(twilio).replace(OUR_NUMBER, from)}}
route: {receiver: team, group_wait: 0s}
receivers: [{name: team}]
people: [{name: ben, twilio_configs: [{to: '${BEN}'}, {to: '${BEN}', type: call, from: '${OUR_NUMBER}'}]}]`;
    const read = readConfig(source, { file: 'c.yml', externalUrl });
    if (!read.ok) throw new Error(JSON.stringify(read.problems));
    harness.node.fold([{ kind: 'config', ...read.command }]);
  };
  apply(OFFICE, 'Tocsin');
  const channels = [{}, { type: 'call', from: OUR_NUMBER }].map((each) => ({
    to: ANA,
    ...each,
    ...keys,
  }));
  const definitions = {
    'people/ana': { twilio_configs: channels },
    'escalations/ops': { steps: [{ notify: ['ana'], wait: '1d' }] },
    'subscriptions/all': { matchers: ['alertname=~".+"'], escalation: 'ops' },
  };
  for (const [path, value] of Object.entries(definitions)) {
    const request = { method: 'PUT', body: JSON.stringify(value) };
    const { status, text } = await harness.request(`/tocsin/v1/definitions/${path}`, request);
    if (status !== 201) throw new Error(text);
  }
  const file = { globalOf: (source: string) => Promise.resolve(globalIn(source, null)) };
  const modules = { node: harness.node, logger, clock: realClock, random: realRandom };
  onTestFinished(startDefinitions(file, { accounts: false, classicNames: false }, modules).stop);
  const answering = (): readonly string[] => [
    ...interactiveIntegrations(phone.state.config?.command.config ?? { receivers: [] }).keys(),
  ];
  /** Waits until the leader has stored ana again, and exactly the channels `wanted` of both people take answers. */
  const until = (...wanted: readonly string[]) =>
    settled(() => answering().toSorted().join() === ofBoth(wanted).join());
  return { phone, apply, answering, until };
}

test('the default follows the sender and the external URL, in the API and in the file', async () => {
  const { answering, apply, phone, until } = await open();
  expect(answering()).toEqual([]);

  apply(OFFICE);
  await until(SMS);
  apply(EXTERNAL);
  await until(SMS, CALL);
  await phone.fire('A');

  const { harness, twilio } = phone;
  expect(twilio.textsTo(ANA)).toEqual([expect.stringMatching(/Reply \d{6} to acknowledge$/)]);
  expect(await twilio.press(twilio.calls[0] as Call, '1', harness.url)).toBe(
    'Acknowledged by ana.',
  );
  apply(OFFICE);
  await until(SMS);
});

test('interactive: false stays off', async () => {
  const { answering, apply, phone } = await open({ interactive: false });
  apply(EXTERNAL);
  // Only the new sender shows that the leader has stored the person again.
  await settled(() => !JSON.stringify(phone.state.config?.command.config).includes('Tocsin\\"'));
  expect(answering()).toEqual([`ben/${SMS}`, `ben/${CALL}`]);
});

test('a person whom 0.5.0 has stored takes answers after the upgrade, and a page under way still arrives', async () => {
  const { answering, apply, phone, until } = await open();
  const { node } = phone.harness;
  node.isLeading = false;
  apply(EXTERNAL);
  // Release 0.5.0 stored the text without `interactive`, and channels that take no answers.
  const applied = configOf(phone.state).command;
  const context = { applied, classicNames: false, global: globalIn(applied.source, null) };
  const { text } = existing(phone.state.definitions, definitionKey('people', 'ana'));
  const off = text.replaceAll('"to":', '"interactive":false,"to":');
  const read = readDefinition('people', 'ana', off, context);
  if (!read.ok) throw new Error(read.message);
  const definition = { ...read.definition, text };
  node.fold([define({ kind: 'people', name: 'ana', expected: null, definition })]);
  expect(answering()).toEqual([`ben/${SMS}`, `ben/${CALL}`]);
  await phone.harness.post('/api/v2/alerts', [{ labels: { alertname: 'A' } }]);
  phone.harness.node.decide(['twilio']);

  node.isLeading = true;
  node.fold([{ kind: 'clock' }]);
  await until(SMS, CALL);
  await phone.notify();

  expect(phone.twilio.calls).toMatchObject([{ twiml: expect.stringContaining('Press 1') }]);
  expect(phone.twilio.textsTo(ANA)).toHaveLength(1);
});
