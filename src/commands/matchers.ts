/**
 * A matcher is a condition on one label, exactly as in Alertmanager. Routes, silences and inhibition rules use
 * matchers. This file has only their stored form; the matching is in `projections/`.
 */

import { LIMITS } from './limits.ts';
import { list, oneOf, record, text, type TypeOf } from './schema.ts';

export const matcherSchema = record({
  name: text(LIMITS.labelName),
  op: oneOf(['=', '!=', '=~', '!~']),
  value: text(LIMITS.labelValue),
});

export type Matcher = TypeOf<typeof matcherSchema>;

export const matchersSchema = list(matcherSchema, LIMITS.matchersPerList);

/** Formats a matcher, such as `severity=~"critical|page"`. */
export function matcherText(matcher: Matcher): string {
  return `${matcher.name}${matcher.op}${JSON.stringify(matcher.value)}`;
}

/** Like {@link matcherText}, but also quotes the name of the label. */
export function quotedMatcher(matcher: Matcher): string {
  return matcherText({ ...matcher, name: JSON.stringify(matcher.name) });
}

/**
 * Quotes the name or the value of a label. Unlike `JSON.stringify`, it uses only the three escapes that both of
 * Alertmanager's parsers of matchers and Prometheus's text format read in the same way.
 */
export function quotedLabelText(content: string): string {
  return `"${content.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;
}

/** Formats a matcher for a configuration. Unlike `matcherText`, it quotes with {@link quotedLabelText}. */
export function writtenMatcher({ name, op, value }: Matcher): string {
  const label = /^[a-z_:][\w:]*$/i.test(name) ? name : quotedLabelText(name);
  return `${label}${op}${quotedLabelText(value)}`;
}
