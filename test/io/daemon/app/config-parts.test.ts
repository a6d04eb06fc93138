/** A configuration that another thread has encoded is the same as one that the node encodes. */

import { expect, it } from 'vitest';
import type { ApplyConfig } from '../../../../src/commands/config/config.ts';
import { fromParts, inParts } from '../../../../src/io/daemon/app/config/config-parts.ts';
import { decodeBatch, encodeBatch, encodeCommands, joinBatch } from '../../../../src/log/codec.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { check, config, route } from '../../../support/scenario-config.ts';

const many = <Item>(count: number, item: (name: string) => Item): readonly Item[] =>
  Array.from({ length: count }, (_, i) => item(`n${i}`));

const branch = (name: string) => ({
  ...route({ by: [name] }),
  routes: many(3, (leaf) => route({ by: [name, leaf] })),
});

const COMMAND: ApplyConfig = {
  kind: 'config',
  origin: 'tocsin.yml',
  source: '# ü',
  externalUrl: null,
  templates: [{ name: 'a.tmpl', text: 'a' }],
  config: config({
    route: { ...route({}), routes: many(300, branch) },
    checks: many(1_000, (name) => check({ name, series: `${name}.*` })),
    ackTimeoutMs: 60_000,
  }),
};

const sent = (): ApplyConfig => runToCompletion(fromParts(structuredClone(inParts(COMMAND))));

it('has the same bytes, and is folded as the other members read it', () => {
  const { batch, data } = joinBatch(1, [encodeCommands([sent()])]);
  expect(Buffer.compare(data, encodeBatch({ at: 1, commands: [COMMAND] }))).toBe(0);
  expect(batch).toStrictEqual(decodeBatch(data));
});

it('is taken over in steps, and its model is not read when it is proposed', () => {
  expect([...fromParts(inParts(COMMAND))].length).toBeGreaterThan(8);
  const command = sent();
  Object.defineProperty(command.config, 'checks', { get: () => expect.unreachable() });
  const [folded] = encodeCommands([{ ...command, origin: 'other.yml' }]).commands as ApplyConfig[];
  expect(folded?.config === command.config).toBe(true);
  expect(folded?.origin).toBe('other.yml');
});

it('a changed copy is encoded anew', () => {
  const command = sent();
  const changed = { ...command, config: { ...command.config, checks: [] } };
  const { commands } = decodeBatch(encodeBatch({ at: 1, commands: [changed] }));
  expect(commands).toMatchObject([{ config: { checks: [] } }]);
});
