/**
 * Translates the condition of an OnCall route into matchers. The condition is a Jinja2 template over the body of the
 * request, or a regular expression that OnCall searches for in the JSON of the whole body.
 */

import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { compileRegexp, regexpFault } from '#state/match/regexps.ts';
import type { Condition } from '../account.ts';
import { search, templateCondition } from '../body-conditions.ts';

/**
 * How a translation may differ from OnCall.
 *
 * - `group`: OnCall tested a whole group of alerts, where Tocsin tests each alert.
 * - `oldLabels`: the condition reads `payload.labels`, which only OnCall's older integrations for Alertmanager have.
 * - `partial`: OnCall also searched the fields around the list of alerts, which Tocsin's templates cannot see.
 * - `substring`: the condition looks for a text in a field, which may be a list.
 */
export type Caveat = 'group' | 'oldLabels' | 'partial' | 'substring';

export interface Translated {
  /** The route applies if all conditions of any one alternative hold. */
  readonly alternatives: readonly (readonly Condition[])[];
  readonly caveats: readonly Caveat[];
}

export interface RouteContext {
  /** The type of the integration. */
  readonly type: string;
  /** Whether the route pages anybody. */
  readonly pages: boolean;
}

export const ALWAYS: Translated = { alternatives: [[]], caveats: [] };

/** The types whose body is the webhook of Alertmanager or Grafana. `grafana` also takes the body of legacy alerting. */
const ALERT_LIST_TYPES = ['alertmanager', 'grafana_alerting', 'grafana'];

/** Returns null if there is no translation. */
export function translateCondition(
  routingType: string,
  term: string,
  context: RouteContext,
): Translated | null {
  if (routingType === 'jinja2')
    return fromTemplate(term.trim(), ALERT_LIST_TYPES.includes(context.type));
  return routingType === 'regex' ? fromRegex(term.replaceAll('\\"', '"'), context) : null;
}

/** A regular expression for `"name": "value"`. OnCall's JSON has a space after the colon, so it must allow that space. */
const JSON_PAIR =
  /^(?:\.\*)?"([\w-]+)"(?:(?: |\\s)[*?])?:(?:(?: |\\s)[*+?]?|\.[*+?]?)"((?:\[\^"\]|[^"])*)(")?(?:\.\*)?$/;
/** The fields around the list of alerts. The second group of names also occurs in the bodies of other tools. */
const GROUP_FIELDS = /^(?:receiver|groupKey|externalURL|truncatedAlerts|num(?:Firing|Resolved))$/;
const COMMON_GROUP_FIELDS = /^(?:version|orgId|title|state|message)$/;
/** The fields of an alert in that list, besides its labels and annotations. */
const ALERT_FIELDS = /^(?:status|fingerprint|valueString|\w+URL|\w+sAt)$/;

function fromRegex(term: string, { pages, type }: RouteContext): Translated | null {
  if (term === '.*') return ALWAYS;
  // OnCall's JSON escapes all other characters, so they never matched there.
  if (!/^[ -~]+$/.test(term) || regexpFault(term) !== null) return null;
  const hasLists = ALERT_LIST_TYPES.includes(type);
  const inJson = (pattern: string): Condition[] => [
    templateCondition('body', `{{ ${search(pattern, '(toJson .)')} }}`, {
      isNegated: false,
      pages,
    }),
  ];
  // Tocsin's JSON has another order of fields and no spaces between them, and escapes <, > and &.
  if (!/["^$<>&]|[:,](?: |\\s)|\\[\\u]/.test(term)) {
    // A wildcard between two texts may span two fields, and so depends on their order.
    if (/[^|(](?<!\\)(?:\.|\\S|\[\^[^\]]*\])[*+]\??[^|)?]/.test(term)) return null;
    return { alternatives: [inJson(term)], caveats: hasLists ? ['partial'] : [] };
  }
  const alternatives: Condition[][] = [];
  for (const pair of term.split(/(?<=")\|(?=")/)) {
    const [, name, written = '', quote] = JSON_PAIR.exec(pair) ?? [];
    if (name === undefined || GROUP_FIELDS.test(name)) return null;
    if (hasLists && COMMON_GROUP_FIELDS.test(name)) return null;
    // An anchor never matched inside the JSON, and a bar outside brackets divides the whole expression.
    const bare = written.replace(/\\.|\[[^\]]*\]/g, '');
    if (/[$^]/.test(bare) || bare.replace(/\([^()]*\)/g, '').includes('|')) return null;
    const value = quote ? written : `${written}.*`;
    if (regexpFault(value) !== null) return null;
    if (hasLists && type !== 'grafana' && /^\w+$/.test(name) && !ALERT_FIELDS.test(name)) {
      const words = /^(?:([\w -]+)|\((?:\?:)?([\w |-]+)\))$/.exec(value);
      const test = words
        ? oneOf((words[1] ?? words[2] ?? '').split('|'), false)
        : ({ operator: '=~', value: `(?s)${value}` } as const);
      // A matcher takes a missing label for an empty label, whereas OnCall needed the pair.
      const isOptional = compileRegexp(value).matches('');
      for (const field of [{ label: name }, annotation(name)])
        alternatives.push([
          { ...field, ...test },
          ...(isOptional ? [{ ...field, ...oneOf([''], true) }] : []),
        ]);
    } else if (/[<>&]/.test(value)) return null;
    else {
      // The dot must not run on into the next fields, whose order is not OnCall's.
      const within = value.replace(/\\.|\[[^\]]*\]|\./g, (part) =>
        part === '.' ? String.raw`(?:[^"\\]|\\.)` : part,
      );
      alternatives.push(inJson(`"${name}":"${within}"`));
    }
  }
  return { alternatives, caveats: hasLists ? ['group'] : [] };
}

/** A quoted text without quotes or escapes inside. */
const TEXT = String.raw`(?:"[^"'\\]+"|'[^"'\\]+')`;
const PATH = String.raw`payload(?<path>\S+?(?:, ?(?:""|''|\{\})\)\S*?)*)`;
const COMPARISONS = [
  String.raw`${PATH}\s*(?<operator>==|!=)\s*(?<texts>${TEXT})`,
  String.raw`${PATH}\s+(?<operator>in|not in)\s*\[\s*(?<texts>${TEXT}(?:\s*,\s*${TEXT})*)\s*\]`,
  String.raw`${PATH}\s*\|\s*(?<operator>regex_match|regex_search)\((?<texts>${TEXT})\)`,
  String.raw`(?<texts>${TEXT})\s+(?<negation>not\s+)?in\s+${PATH}`,
].map((pattern) => new RegExp(`^${pattern}$`));
/** One step of a path: `.get("name", "")`, `["name"]`, `[0]` or `.name`. */
const PATH_STEP =
  /\.get\(["'](\w+)["'](?:, ?(?:""|''|\{\}))?\)|\[["'](\w+)["']\]|\[(0)\]|\.(\w+)/gy;
/** The places in the body of Alertmanager or Grafana that hold the labels and the annotations of alerts. */
const LABELS_PATH = /^(?:commonLabels|groupLabels|alerts\.0\.labels)\.(\w+)$/;
const ANNOTATIONS_PATH = /^(?:commonAnnotations|alerts\.0\.annotations)\.(\w+)$/;

type Field = Pick<Condition, 'label' | 'template'>;
type Test = Pick<Condition, 'operator' | 'value'>;

function fromTemplate(template: string, hasLists: boolean): Translated | null {
  const expression = /^\{\{-?(.*?)-?\}\}$/s.exec(template)?.[1]?.trim();
  if (expression === undefined) return null;
  const alternatives: Condition[][] = [];
  const caveats: Caveat[] = [];
  for (const alternative of expression.split(/\s+or\s+/)) {
    const conditions: Condition[] = [];
    for (const comparison of alternative.split(/\s+and\s+/)) {
      const parts = COMPARISONS.map((each) => each.exec(comparison)).find(Boolean)?.groups ?? {};
      const { negation, operator, path = '', texts = '' } = parts;
      const steps = [...path.matchAll(PATH_STEP)];
      if (path === '' || steps.map(([step]) => step).join('') !== path) return null;
      const field = fieldAt(
        steps.map((step) => step.slice(1).join('')).join('.'),
        hasLists,
        caveats,
      );
      const values = [...texts.matchAll(new RegExp(TEXT, 'g'))].map(([text]) => text.slice(1, -1));
      const test = testOf(operator ?? (negation ? 'lacks' : 'contains'), values);
      if (field === null || test === null) return null;
      if (operator === undefined && !hasLists) caveats.push('substring');
      conditions.push({ ...field, ...test });
    }
    alternatives.push(conditions);
  }
  return { alternatives, caveats };
}

/** Returns the label that shows the field at `path` of the body, or null if no label can. Adds to `caveats`. */
function fieldAt(path: string, hasLists: boolean, caveats: Caveat[]): Field | null {
  const [label, annotated] = [LABELS_PATH, ANNOTATIONS_PATH].map((each) => each.exec(path)?.[1]);
  if (label !== undefined || annotated !== undefined) {
    caveats.push('group');
    return label === undefined ? annotation(annotated ?? '') : { label };
  }
  if (hasLists) {
    caveats.push('oldLabels');
    return /^labels\.\w+$/.test(path) ? { label: path.slice('labels.'.length) } : null;
  }
  if (/(?:^|\.)\d|^intake(?:[._]id)?$/.test(path) || GROUP_FIELDS.test(path)) return null;
  return { label: path.replaceAll('.', '_'), template: `{{ .${path} }}` };
}

function annotation(name: string): Field {
  return { label: `annotation_${name}`, template: `{{ index .annotations "${name}" }}` };
}

/** Returns null for a regular expression that Tocsin cannot run. */
function testOf(operator: string, values: readonly string[]): Test | null {
  const [text = ''] = values;
  if (operator === 'contains' || operator === 'lacks')
    return {
      operator: operator === 'lacks' ? '!~' : '=~',
      value: `(?s).*${quoteMeta(text)}.*`,
    };
  if (!operator.startsWith('regex'))
    return oneOf(values, operator === '!=' || operator === 'not in');
  const before = operator === 'regex_search' ? '(?s:.*)' : '';
  return regexpFault(text) === null
    ? { operator: '=~', value: `${before}(?:${text})(?s:.*)` }
    : null;
}

function oneOf(values: readonly string[], isNegated: boolean): Test {
  if (values.length === 1) return { operator: isNegated ? '!=' : '=', value: values[0] ?? '' };
  return { operator: isNegated ? '!~' : '=~', value: values.map(quoteMeta).join('|') };
}
