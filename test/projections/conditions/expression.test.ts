/** The parser and the compiler of expressions and patterns, on any text. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EXPRESSION_LENGTH_MAX } from '../../../src/commands/config/expression-checks.ts';
import { compileFormula } from '../../../src/projections/fold/sources/conditions/formula.ts';
import { config, expressionCheck } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { sketches } from './arbitraries.ts';

const numRuns = thorough(200_000, 2_000);

function textsOf(words: string): fc.Arbitrary<string> {
  const word = fc.oneof(
    { arbitrary: fc.constantFrom(...words.split(' '), ' ', '\n'), weight: 20 },
    fc.string({ unit: 'binary', maxLength: 2 }),
  );
  return fc.array(word, { maxLength: 14 }).map((all) => all.join(''));
}

const words = textsOf(
  'a b d all constructor __proto__ 1 .5 1e999 0x1 5m 1h30m 0s 99999y ( ) ) , + - * / ! < <= == = && || & and [ avg( sum( rate( held( missing( default( toString(',
);

/** A valid check, in whose `value` a part is replaced. */
const damaged = fc
  .tuple(sketches, fc.nat(), fc.nat(3), words)
  .map(([{ check }, anywhere, removed, added]) => {
    const text = check.value ?? '';
    const at = anywhere % (text.length + 1);
    return { ...check, value: text.slice(0, at) + added.slice(0, 6) + text.slice(at + removed) };
  });

describe('the compiler', () => {
  it('takes any expression, or names a position in it', async () => {
    const series = { a: 'a.<k>', b: 'b.<k>.*', d: 'd', all: 'a.*' };
    const checks = fc.oneof(
      words.map((value) => expressionCheck({ series, value })),
      damaged,
    );
    await fc.assert(
      fc.property(checks, (check) => {
        const compiled = compileFormula(check);
        if (compiled.ok) return true;
        const text = (compiled.part === 'when' ? check.when : check.value) ?? '';
        return compiled.mistake.position >= 0 && compiled.mistake.position <= text.length;
      }),
      { numRuns },
    );
  }, 600_000);

  it('takes any pattern, or names a position in it', async () => {
    await fc.assert(
      fc.property(textsOf('a . . <k> <j> < > * ? { } , [ ] ! - ;t= ;u= ; = \\'), (pattern) => {
        const compiled = compileFormula(
          expressionCheck({ series: { a: pattern }, when: 'sum(a)' }),
        );
        if (compiled.ok) return true;
        return compiled.mistake.position >= 0 && compiled.mistake.position <= pattern.length;
      }),
      { numRuns },
    );
  }, 600_000);

  it.each(['(', '!', '-', '+', 'sum(', 'held(', 'default(1,'])(
    'refuses %s nested deeply',
    (opening) => {
      const compiled = compileFormula(
        expressionCheck({ value: opening.repeat(EXPRESSION_LENGTH_MAX) }),
      );
      expect(compiled).toMatchObject({ mistake: { message: 'is nested over 32 deep' } });
    },
  );

  it('compiles the longest chain of operators, and the fold evaluates it', () => {
    const terms = EXPRESSION_LENGTH_MAX / 2;
    const value = Array.from({ length: terms }, () => 'a').join('+');
    const long = expressionCheck({ series: { a: 'a' }, value, above: terms });
    const scenario = new Scenario({ config: config({ expressionChecks: [long] }) });
    scenario.at('0:01').reading('a', 1).at('0:02').reading('a', 2);
    expect(scenario.timeline('firing')).toEqual(['0:02 firing HighCpu']);
  });
});
