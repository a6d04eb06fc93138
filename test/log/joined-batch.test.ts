/**
 * An entry that is joined from encoded requests of members equals the entry that the leader would
 * have encoded itself.
 */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Command } from '../../src/commands/command.ts';
import { LIMITS } from '../../src/commands/limits.ts';
import {
  decodeBatch,
  decodeCommands,
  encodeBatch,
  encodeCommands,
  joinBatch,
} from '../../src/log/codec.ts';
import { batches } from '../commands/arbitraries.ts';

const clock: Command = { kind: 'clock' };

describe('a batch of encoded parts', () => {
  it('has the bytes of the whole batch, and decodes to the same commands', async () => {
    const parts = fc.array(fc.tuple(batches, fc.boolean()), { maxLength: 4 });
    await fc.assert(
      fc.property(parts, fc.nat(2_000_000_000_000), (given, at) => {
        const encoded = given.map(([batch, isForwarded]) =>
          isForwarded ? decodeCommands(encodeBatch(batch)) : encodeCommands(batch.commands),
        );
        const { batch, data } = joinBatch(at, encoded);
        const commands = given.flatMap((each) => each[0].commands);
        expect(Buffer.compare(data, encodeBatch({ at, commands }))).toBe(0);
        expect(batch).toEqual(decodeBatch(data));
      }),
    );
  });

  it('that was forwarded in a frame is found at any offset', () => {
    const bytes = encodeBatch({ at: 1_767_571_200_000, commands: [clock, clock] });
    const frame = Buffer.concat([Buffer.alloc(3, 0x91), bytes, Buffer.alloc(2)]);
    const { data } = joinBatch(7, [decodeCommands(frame.subarray(3, 3 + bytes.length))]);
    expect(decodeBatch(data)).toEqual({ at: 7, commands: [clock, clock] });
  });

  it('has the limits of every batch', () => {
    const half = encodeCommands(Array.from({ length: LIMITS.commandsPerBatch }, () => clock));
    expect(() => joinBatch(1, [half, half])).toThrow('batch: has over');
  });

  it('is folded by its leader as by all others: minus zero becomes zero', () => {
    const values = new Float64Array([-0]);
    const ids = new Int32Array([0]);
    const readings: Command = { kind: 'observe', source: 'x', names: [], ids, values };
    const { batch, data } = joinBatch(1, [encodeCommands([readings])]);
    expect(batch).toStrictEqual(decodeBatch(data));
  });
});
