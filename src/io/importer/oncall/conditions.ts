/**
 * Translates the condition of an OnCall route into matchers. The condition is a Jinja2 template over the body of the
 * request, or a regular expression over the body as JSON. Only comparisons of a field with fixed texts are translated.
 */

import { literalPattern, type Condition } from '../account.ts';

export interface Translated {
  /** The route applies if all conditions of any one alternative hold. */
  readonly alternatives: readonly (readonly Condition[])[];
  /** The templates of the labels that the intake must add, so that a matcher can see a field of the body. */
  readonly labels: Readonly<Record<string, string>>;
  /** Whether OnCall tested a whole group of alerts, where Tocsin tests each alert. */
  readonly testsGroup: boolean;
  /** Whether the condition reads `payload.labels`, which only OnCall's older integrations for Alertmanager have. */
  readonly mayNeverMatch?: boolean;
}

/** A quoted text without quotes or escapes inside. */
const TEXT = String.raw`(?:"[^"'\\]+"|'[^"'\\]+')`;
const COMPARISON = new RegExp(
  String.raw`^payload(\S+?(?:, ?(?:""|''|\{\})\)\S*?)*)(?:\s*(==|!=)\s*(${TEXT})|\s+(in|not in)\s*\[\s*(${TEXT}(?:\s*,\s*${TEXT})*)\s*\])$`,
);
/** One step of a path: `.get("name", "")`, `["name"]`, `[0]` or `.name`. */
const PATH_STEP =
  /\.get\(["'](\w+)["'](?:, ?(?:""|''|\{\}))?\)|\[["'](\w+)["']\]|\[(0)\]|\.(\w+)/gy;
/** A regular expression that looks for `"name": "value"` or `"name": "(one|other)"`. */
const JSON_PAIR =
  /^(?:\.\*)?"(\w+)":(?: [*?]?|\\s[*+?]?)"(?:([\w -]+)|\((?:\?:)?([\w |-]+)\))"(?:\.\*)?$/;
/** The places in the body of Alertmanager or Grafana that hold the labels of alerts. */
const LABELS_PATH = /^(?:commonLabels|groupLabels|alerts\.0\.labels)\.(\w+)$/;

/** Returns null if there is no translation. `sendsAlertLists` says whether the body is the webhook of Alertmanager or Grafana. */
export function translateCondition(
  type: string,
  term: string,
  sendsAlertLists: boolean,
): Translated | null {
  if (type === 'jinja2') return fromTemplate(term.trim(), sendsAlertLists);
  if (term === '.*') return { alternatives: [[]], labels: {}, testsGroup: false };
  const [, label, one, several] = JSON_PAIR.exec(term.replaceAll('\\"', '"')) ?? [];
  // In another body, the pair may be at any depth.
  if (label === undefined || !sendsAlertLists) return null;
  return {
    alternatives: [[conditionOf(label, (one ?? several ?? '').split('|'), false)]],
    labels: {},
    testsGroup: true,
  };
}

function fromTemplate(template: string, sendsAlertLists: boolean): Translated | null {
  const expression = /^\{\{-?(.*?)-?\}\}$/s.exec(template)?.[1]?.trim();
  if (expression === undefined) return null;
  const labels: Record<string, string> = {};
  const alternatives: Condition[][] = [];
  let [testsGroup, mayNeverMatch] = [false, false];
  for (const alternative of expression.split(/\s+or\s+/)) {
    const conditions: Condition[] = [];
    for (const comparison of alternative.split(/\s+and\s+/)) {
      const [, written = '', equality, one, membership, several] =
        COMPARISON.exec(comparison) ?? [];
      const steps = [...written.matchAll(PATH_STEP)];
      if (written === '' || steps.map(([step]) => step).join('') !== written) return null;
      const path = steps.map((step) => step.slice(1).join('')).join('.');
      let label = LABELS_PATH.exec(path)?.[1];
      if (label !== undefined) testsGroup = true;
      else if (sendsAlertLists) {
        label = /^labels\.(\w+)$/.exec(path)?.[1];
        mayNeverMatch = true;
      } else if (!/(?:^|\.)\d|^intake(?:[._]id)?$/.test(path)) {
        label = path.replaceAll('.', '_');
        labels[label] = `{{ .${path} }}`;
      }
      if (label === undefined) return null;
      const values = [...(one ?? several ?? '').matchAll(new RegExp(TEXT, 'g'))].map(([text]) =>
        text.slice(1, -1),
      );
      conditions.push(conditionOf(label, values, equality === '!=' || membership === 'not in'));
    }
    alternatives.push(conditions);
  }
  return { alternatives, labels, testsGroup, mayNeverMatch };
}

function conditionOf(label: string, values: readonly string[], isNegated: boolean): Condition {
  if (values.length === 1)
    return { label, operator: isNegated ? '!=' : '=', value: values[0] ?? '' };
  const value = values.map(literalPattern).join('|');
  return { label, operator: isNegated ? '!~' : '=~', value };
}
