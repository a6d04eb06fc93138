/** Readings that are taken out of the bytes of a batch are those that decoding gives. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Batch } from '../../src/commands/command.ts';
import type { Observe } from '../../src/commands/input/observe.ts';
import { decodeBatch, encodeBatch } from '../../src/log/codec.ts';
import { takeEncoded } from '../../src/log/encoded-readings.ts';
import { batches } from '../commands/arbitraries.ts';

type Reading = readonly [at: number, id: number, value: number, timing: string];

function timingText({
  generation = 0,
  replaces = false,
  times,
}: Pick<Observe, 'generation' | 'replaces' | 'times'>): string {
  return `${generation} ${replaces} ${times?.join()}`;
}

function taken(bytes: Uint8Array): readonly Reading[] | null {
  const readings: Reading[] = [];
  const at = takeEncoded(bytes, (time, count, ids, values, timing) => {
    for (let i = 0; i < count; i++)
      readings.push([time, ids[i] ?? 0, values[i] ?? 0, timingText(timing)]);
  });
  return at === null ? null : readings;
}

function decoded({ at, commands }: Batch): readonly Reading[] {
  return commands.flatMap((command) =>
    command.kind === 'observe'
      ? Array.from(
          command.ids,
          (id, i) => [at, id, command.values[i] ?? 0, timingText(command)] as const,
        )
      : [],
  );
}

/** As most entries are: the time of today, no new names, and a generation of at most 32 bits. */
const known = batches.map(({ at, commands }) => ({
  at: 1_700_000_000_000 + (at % 1e9),
  commands: commands.map((command) =>
    command.kind === 'observe'
      ? {
          ...command,
          ...(command.generation !== undefined && {
            generation: Math.min(command.generation, 2 ** 32 - 1),
          }),
          names: [],
          ids: command.ids.map((id) => Math.max(id, -1 - id)),
        }
      : command,
  ),
}));

it('takes the readings of every batch without new names, whatever else it holds', async () => {
  await fc.assert(
    fc.property(known, (batch) => {
      const bytes = encodeBatch(batch);
      expect(taken(bytes)).toEqual(decoded(decodeBatch(bytes)));
    }),
  );
});

it('leaves to the decoder what it cannot tell, and takes nothing of it', async () => {
  await fc.assert(
    fc.property(batches, (batch) => {
      const bytes = encodeBatch(batch);
      const found = taken(bytes);
      if (found !== null) expect(found).toEqual(decoded(decodeBatch(bytes)));
      const hasNames = batch.commands.some(
        (command) => command.kind === 'observe' && command.names.length > 0,
      );
      if (hasNames) expect(found).toBeNull();
    }),
  );
});

it('never reads beyond bytes that end early', async () => {
  await fc.assert(
    fc.property(known, fc.nat(), (batch, cut) => {
      const bytes = encodeBatch(batch);
      expect(taken(bytes.subarray(0, cut % bytes.length))).toBeNull();
    }),
  );
});
