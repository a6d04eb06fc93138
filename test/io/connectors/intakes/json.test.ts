/** The JSON parser of intakes agrees with `JSON.parse`, except that it keeps long integers exact, and reads unescaped strings. */

import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { jsonText, parseJson } from '../../../../src/io/connectors/intakes/json.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import '../../../support/seed.ts';
import { thorough } from '../../../support/thorough.ts';

const parse = (text: string) => runToCompletion(parseJson(Buffer.from(text)));

/** Spaces that make a body too long for one call of `JSON.parse`. */
const PADDING = ' '.repeat(33_000);

/** Prints a parsed value with its long integers rounded, as `JSON.parse` would have read them. */
const rounded = (value: unknown): string =>
  JSON.stringify(value, (_, each: unknown) => (typeof each === 'bigint' ? Number(each) : each));

const objectWith = (members: number): object =>
  Object.fromEntries(Array(members).fill(1).entries());

function byJsonParse(text: string): string | null {
  try {
    return JSON.stringify(JSON.parse(text));
  } catch {
    return null;
  }
}

describe('parseJson', () => {
  it('keeps two ids of 19 digits apart', () => {
    const text =
      '{"a":1234567890123456789,"b":[-1234567890123456788,1234567890123456,1.5],"__proto__":1}';
    const parsed = parse(text);
    expect(parsed.ok && jsonText(parsed.value, 1_000)).toBe(text);
  });

  it('accepts and reads what JSON.parse does, also after a typing error', async () => {
    const slip = fc.constantFrom('', '', ...'{}[],:"\\ \n0-e.tx'.split(''));
    const property = fc.property(
      fc.json(),
      fc.nat(),
      fc.nat(1),
      slip,
      (json, seed, removed, added) => {
        const at = seed % (json.length + 1);
        const text = (json.slice(0, at) + added + json.slice(at + removed)).toWellFormed();
        const parsed = parse(text + PADDING);
        // A raw line break or a stray backslash in a string is the only error that is tolerated.
        const mayBeLoose = /"[^]*[\n\\]/.test(text) && byJsonParse(text) === null;
        const repaired = text.replaceAll('\n', ' ').replaceAll(/\\[^]/g, 'x');
        if (mayBeLoose && parsed.ok) expect(byJsonParse(repaired)).not.toBeNull();
        else expect(parsed.ok ? rounded(parsed.value) : null).toBe(byJsonParse(text));
      },
    );
    await fc.assert(property, { numRuns: thorough(20_000, 500) });
  });

  it('reads the escapes beside a raw line break, without a call of JSON.parse for each', () => {
    const escapes = String.raw`\"\'\\n\/\b\f\n\r\t\u00fC\ud83d\ude00 `;
    const jsonParse = vi.spyOn(JSON, 'parse');
    onTestFinished(() => jsonParse.mockRestore());
    const parsed = parse(`"\n${escapes.repeat(100)}"`);
    expect(parsed).toEqual({ ok: true, value: `\n${'"\'\\n/\b\f\n\r\tü😀 '.repeat(100)}` });
    expect(jsonParse.mock.calls.length).toBeLessThan(3);
  });

  it('yields while it parses a large body, and reads any depth', () => {
    const steps = [...parseJson(Buffer.from(JSON.stringify(Array(10_000).fill('x'.repeat(100)))))];
    expect(steps.length).toBeGreaterThan(20);
    const deep = parse('['.repeat(16_000) + ']'.repeat(16_000) + PADDING);
    expect(deep.ok && jsonText(deep.value, 1_000)).toContain('["…"]');
  });

  it('applies the limits of an event to the body, or to each item of alerts', () => {
    const values = Array(10_000).fill(1);
    const text = 'x'.repeat(3_000_000);
    const excessOf = (body: object) => {
      const parsed = parse(JSON.stringify(body));
      return parsed.ok ? 'none' : parsed.excess;
    };
    expect(
      excessOf({
        alerts: [
          { values, text },
          { values, text },
        ],
      }),
    ).toBe('none');
    expect(excessOf(objectWith(32_000))).toBe('an alert of over 32000 values');
    expect(excessOf({ alerts: [[text, text]] })).toBe('an alert of over 4194304 bytes');
    expect(excessOf({ alerts: Array(101).fill(values) })).toBe('over 1000000 values');
  });

  it('keeps only the outline of what follows the first 16,384 values, and charges for no more', () => {
    const late = { a: { b: { c: { kept: 1, cut: { tooDeep: 1 } } } }, list: Array(300).fill([7]) };
    const bytes = Buffer.from(JSON.stringify({ early: Array(200_000).fill(1), late }));
    let charged = 0;
    const charge = (more: number): boolean => (charged += more) > 0;

    const parsed = runToCompletion(parseJson(bytes, { takesList: true, charge }));

    expect(parsed.ok && JSON.parse(rounded(parsed.value))).toEqual({
      early: Array(16_382).fill(1),
      late: { a: { b: { c: { kept: 1, cut: {} } } }, list: Array(256).fill([7]) },
    });
    expect(charged).toBeLessThan(17_000 * 128);
  });

  it('refuses broken JSON and endless nesting also in the part that it skips', () => {
    const start = `[${'1,'.repeat(20_000)}`;
    expect(parse(`${start}{"a":}]`)).toMatchObject({ ok: false, excess: null });
    expect(parse(start + '['.repeat(2_000))).toEqual({
      ok: false,
      excess: 'values nested over 1024 deep',
    });
  });

  it('reads the items of alerts that follow a very large item', () => {
    const alerts = [{ values: Array(50_000).fill(1), id: 1 }, { id: 2 }, { id: 3 }];
    expect(parse(JSON.stringify({ alerts }))).toMatchObject({
      value: { alerts: [{ id: 1 }, { id: 2 }, { id: 3 }] },
    });
  });

  it('applies the limits of one event to the whole body if the route takes no list', () => {
    const bytes = Buffer.from(JSON.stringify({ alerts: Array(2).fill(objectWith(20_000)) }));
    const parsed = runToCompletion(parseJson(bytes, { takesList: false, charge: () => true }));
    expect(parsed).toEqual({ ok: false, excess: 'an alert of over 32000 values' });
  });

  it.each([1_000, 16_000])('stops when the memory for %i values is refused', (count) => {
    const bytes = Buffer.from(JSON.stringify(Array(count).fill({})));
    let charged = 0;
    const charge = (more: number): boolean => (charged += more) < 50_000;
    expect(runToCompletion(parseJson(bytes, { takesList: true, charge })).ok).toBe(false);
    expect(charged).toBeLessThan(300_000);
  });

  it('reads every item of a long list, and charges little more than a push does', () => {
    const item = (i: number) => `{"id":1234567890123456${i},"labels":{"a":"ü${i}","b":[1,2,3]}}`;
    const text = `{"alerts":[${Array.from({ length: 3_000 }, (_, i) => item(i)).join()}],"z":1}`;
    let charged = 0;
    const charge = (more: number): boolean => (charged += more) > 0;
    const bytes = Buffer.from(text.replaceAll('},{', '} ,\n {'));
    const parsed = runToCompletion(parseJson(bytes, { takesList: true, charge }));
    expect(parsed.ok && jsonText(parsed.value, text.length)).toBe(text);
    expect(charged / 3_000).toBeLessThan(750);
  });
});
