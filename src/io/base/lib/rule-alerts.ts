/**
 * Turns the samples that a Prometheus rule returns into alerts, with the labels and annotations that Prometheus would
 * give them.
 *
 * The work yields often. Every alert fits into the log, because oversized labels and annotations are truncated as in a
 * pushed alert.
 */

import type { AlertingRule } from '#commands/config/rule-groups.ts';
import { RULE_ALERTS_MAX } from '#commands/input/evaluation.ts';
import {
  fingerprint,
  labelPairs,
  labelsFrom,
  labelsFromList,
  labelsText,
  textLengthOf,
  type Labels,
} from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { RuleAlert } from '#views/prometheus/changes.ts';
import { Budget } from '../template/budget.ts';
import { TEMPLATE_LIMITS } from '../template/limits.ts';
import type { Sample } from '../template/prometheus/functions.ts';
import {
  ruleText,
  sampleData,
  withFields,
  type Expansion,
  type RuleText,
} from '../template/prometheus/rule-texts.ts';
import { readsVmalertData, vmalertData } from '../template/prometheus/vmalert.ts';
import type { GoStruct } from '../template/values.ts';
import { cutName, cutText, fewerPairs, valueLengthFor } from './text/cut-labels.ts';

/** The maximum number of characters in the labels of one alert. The same limit applies to its annotations. */
const ALERT_TEXT_MAX = 262_144;
/**
 * The maximum number of characters in all alerts of one rule, which stay in memory until the evaluation is recorded.
 */
const RULE_TEXT_MAX = 32 * 1024 * 1024;

type Texts = readonly (readonly [name: string, text: RuleText])[];

/** Collects the alerts of one evaluation of a rule, sample by sample. */
export class RuleAlerts {
  /** The alerts created so far, by fingerprint. */
  readonly alerts = new Map<string, RuleAlert>();
  readonly #rule: AlertingRule;
  readonly #readsVmalertData: boolean;
  readonly #labels: Texts;
  readonly #annotations: Texts;
  readonly #externalLabels: Labels;
  #length = 0;

  constructor(rule: AlertingRule, externalLabels: Labels) {
    // Most rules return no sample most of the time, so each template is parsed on first use.
    const prepared = (texts: Labels): Texts =>
      Array.from(labelPairs(texts), ([name, text]) => {
        let expand: RuleText | undefined;
        return [name, (...input) => (expand ??= ruleText(rule.name, text))(...input)];
      });
    this.#rule = rule;
    this.#readsVmalertData = [...rule.labels, ...rule.annotations].some(readsVmalertData);
    this.#labels = prepared(rule.labels);
    this.#annotations = prepared(rule.annotations);
    this.#externalLabels = externalLabels;
  }

  /**
   * Creates an alert for each sample that has none yet, and returns null when all are done. Returns `error` if the rule
   * fails. Returns `query` if a template needs the result of a query: the caller then adds the result to `expansion`
   * and calls again.
   */
  *add(
    samples: readonly Sample[],
    expansion: Expansion,
  ): Interruptible<{ readonly error: string } | { readonly query: string } | null> {
    if (samples.length > RULE_ALERTS_MAX)
      return { error: `the result has over ${RULE_ALERTS_MAX} samples` };
    const dataOf = sampleData(this.#externalLabels, expansion.externalUrl);
    for (const sample of samples.slice(this.alerts.size)) {
      const data = dataOf(sample);
      const budget = new Budget(TEMPLATE_LIMITS.ruleAlert);
      const own = yield* this.#expanded(this.#labels, data, expansion, budget, undefined);
      if ('query' in own) return own;
      const labels = this.#labelsOf(sample, own);
      const key = fingerprint(labels);
      const texts = yield* this.#expanded(this.#annotations, data, expansion, budget, key);
      if ('query' in texts) return texts;
      const annotations = fitLabels(texts.flat(), LIMITS.labelValue);
      if (this.alerts.has(key)) {
        const error = 'vector contains metrics with the same labelset after applying alert labels';
        return { error: `${error}: ${labelsText(labels)}` };
      }
      this.alerts.set(key, { labels, annotations, value: valueText(sample.value) });
      this.#length += textLengthOf(labels) + textLengthOf(annotations);
      if (this.#length > RULE_TEXT_MAX) {
        return {
          error: `the labels and annotations of its alerts have over ${RULE_TEXT_MAX} characters`,
        };
      }
      yield;
    }
    return null;
  }

  /**
   * Expands the templates of labels or annotations. `key` is the alert's fingerprint, or undefined while the labels are
   * being expanded.
   */
  *#expanded(
    texts: Texts,
    data: GoStruct,
    expansion: Expansion,
    budget: Budget,
    key: string | undefined,
  ): Interruptible<readonly (readonly [string, string])[] | { readonly query: string }> {
    let all = data;
    if (this.#readsVmalertData) {
      const activeAtMs = key === undefined ? undefined : expansion.activeAtOf?.(key);
      all = withFields(data, vmalertData(this.#rule, activeAtMs ?? expansion.nowMs));
    }
    const expanded: [string, string][] = [];
    for (const [name, expand] of texts) {
      const text = expand(all, expansion, budget);
      if (typeof text !== 'string') return text;
      expanded.push([name, text]);
      yield;
    }
    return expanded;
  }

  #labelsOf(sample: Sample, own: readonly (readonly [string, string])[]): Labels {
    const byName = new Map([...labelPairs(sample.labels), ...own, ['alertname', this.#rule.name]]);
    byName.delete('__name__');
    for (const [name, value] of labelPairs(this.#externalLabels)) {
      if ((byName.get(name) ?? '') === '') byName.set(name, value);
    }
    const all = labelsFrom(byName);
    const few = all.length > 2 * LIMITS.labelsPerAlert ? labelsFromList(fewerPairs(all)) : all;
    return labelsFromList(fitLabels(few, LIMITS.matchedText));
  }
}

function fitLabels(list: Labels, valueMax: number): Labels {
  const isLong = textLengthOf(list) > ALERT_TEXT_MAX;
  const lengthMax = isLong
    ? Math.min(valueMax, Math.max(64, valueLengthFor(list, ALERT_TEXT_MAX)))
    : valueMax;
  return list.map((text, i) => (i % 2 === 0 ? cutName(text) : cutText(text, lengthMax)));
}

function valueText(value: number): string {
  if (value === Infinity) return '+Inf';
  return value === -Infinity ? '-Inf' : String(value);
}
