/**
 * The schemas for labels, annotations, label names and matchers in the file.
 *
 * By default a label name can be any string. With `classicNames` it must match `[a-zA-Z_][a-zA-Z0-9_]*`.
 */

import { z } from 'zod';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { cutMatcher } from '#base/lib/text/cut-labels.ts';
import { leaf, list, pairs, text } from '#base/schema/fields.ts';
import { Scalar } from '#base/schema/tree.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Matcher } from '#commands/matchers.ts';
import { checkRegex, parseMatchers } from './matcher-text.ts';

export type Pairs = readonly (readonly [string, string])[];

const CLASSIC_NAME = /^[a-zA-Z_][a-zA-Z0-9_]*$/;

/** Returns the schemas that depend on which label names are valid. */
export function labelFields(classicNames: boolean) {
  const checkName = (name: string): Parsed<string> => {
    if (name === '') return bad('a label name is empty');
    if (name.length > LIMITS.labelName) {
      return bad(`a label name has over ${LIMITS.labelName} characters`);
    }
    if (!classicNames || CLASSIC_NAME.test(name)) return good(name);
    return bad(`"${name}" is not a label name in classic mode`, 'use letters, digits and _');
  };

  const named = <T>(schema: z.ZodType<readonly (readonly [string, T])[]>) =>
    schema.superRefine((found, context) => {
      for (const [key] of found) {
        const name = checkName(key);
        if (name.ok) continue;
        const { message, hint } = name;
        context.addIssue({ code: 'custom', message, params: { hint }, path: [key] });
      }
    });

  return {
    /** The label names of `group_by`. `...` is accepted too, and means all labels. */
    groupBy: list(leaf((value) => (value === '...' ? good(value) : checkName(value)))),
    /**
     * The names of the labels in which two alerts must agree. An empty list item is ignored, because no alert has a
     * label without a name.
     */
    equal: list(leaf(checkName), '').transform((names) => names.filter((name) => name !== '')),
    /** A map of labels, or of annotations. */
    labels: named(pairs(text(LIMITS.labelValue), '')),
    /** The list form: `matchers: ['severity="critical"']`. */
    matchers: list(matcherLine(classicNames), []).transform((lines) =>
      lines.flat().map(cutMatcher),
    ),
    /** The deprecated `match`. */
    match: named(pairs(text(LIMITS.labelValue), '')).transform((found) => matchersOf(found, '=')),
    /** The deprecated `match_re`. */
    matchRe: named(pairs(leaf(checkRegex))).transform((found) => matchersOf(found, '=~')),
  };
}

export type LabelFields = ReturnType<typeof labelFields>;

function matcherLine(classicNames: boolean): z.ZodType<readonly Matcher[]> {
  const line = leaf((value) => parseMatchers(value, classicNames));
  return z
    .unknown()
    .transform((value, context) => {
      const [key, inner] = singlePair(value) ?? [];
      if (key !== undefined) {
        const hint = `write '${key}="${inner ?? ''}"'`;
        context.issues.push({
          code: 'custom',
          message: 'is a map, not a matcher',
          params: { hint },
          input: value,
        });
        return z.NEVER;
      }
      return value;
    })
    .pipe(line);
}

/**
 * Returns the first key and value if `value` is a map, and otherwise null. It detects `- severity: critical`, a common
 * mistake for `- severity="critical"`.
 */
function singlePair(value: unknown): readonly [string, string] | null {
  if (typeof value !== 'object' || value === null || value instanceof Scalar) return null;
  const [first] = Object.entries(value);
  if (first === undefined || Array.isArray(value)) return null;
  return [first[0], first[1] instanceof Scalar ? first[1].text : ''];
}

function matchersOf(found: Pairs, op: '=' | '=~'): readonly Matcher[] {
  return found.map(([name, value]) => cutMatcher({ name, op, value }));
}
