/**
 * The alerts that the samples of one rule give: labels and annotations as Prometheus makes them.
 *
 * Promise: it works in short steps, and every alert fits into the log; what is too long is cut as in a pushed alert.
 */

import { RULE_ALERTS_MAX } from '../../commands/evaluation.ts';
import {
  fingerprint,
  labelPairs,
  labelsFrom,
  labelsFromList,
  labelsText,
  type Labels,
} from '../../commands/labels.ts';
import { LIMITS } from '../../commands/limits.ts';
import type { AlertingRule } from '../../commands/rule-groups.ts';
import type { Steps } from '../../projections/store/steps.ts';
import { cutName, cutText, fewerPairs, valueLengthFor } from './text/cut-labels.ts';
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
import type { RuleAlert } from '../../projections/prometheus/changes.ts';

/** Characters of the labels of one alert, and of its annotations. */
const ALERT_TEXT_MAX = 262_144;
/** Characters of all alerts of one rule: they are held in memory until the evaluation is recorded. */
const RULE_TEXT_MAX = 32 * 1024 * 1024;

type Texts = readonly (readonly [name: string, text: RuleText])[];

/** The alerts of one result, made sample by sample. */
export class RuleAlerts {
  /** By their fingerprints. */
  readonly alerts = new Map<string, RuleAlert>();
  readonly #rule: AlertingRule;
  readonly #readsVmalertData: boolean;
  readonly #labels: Texts;
  readonly #annotations: Texts;
  readonly #externalLabels: Labels;
  #length = 0;

  constructor(rule: AlertingRule, externalLabels: Labels) {
    // Most rules have no sample at most times, so texts are parsed at their first use.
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
   * Makes the alerts of the samples that have none yet. It stops at an error of the rule, or at a query that a template
   * needs; it is then called again with the answer in `expansion`.
   */
  *add(
    samples: readonly Sample[],
    expansion: Expansion,
  ): Steps<{ readonly error: string } | { readonly query: string } | null> {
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
      const annotations = fitted(texts.flat(), LIMITS.labelValue);
      if (this.alerts.has(key)) {
        const error = 'vector contains metrics with the same labelset after applying alert labels';
        return { error: `${error}: ${labelsText(labels)}` };
      }
      this.alerts.set(key, { labels, annotations, value: valueText(sample.value) });
      this.#length += lengthOf(labels) + lengthOf(annotations);
      if (this.#length > RULE_TEXT_MAX) {
        return {
          error: `the labels and annotations of its alerts have over ${RULE_TEXT_MAX} characters`,
        };
      }
      yield;
    }
    return null;
  }

  /** `key` is the fingerprint of the alert, once its labels are known. */
  *#expanded(
    texts: Texts,
    data: GoStruct,
    expansion: Expansion,
    budget: Budget,
    key: string | undefined,
  ): Steps<readonly (readonly [string, string])[] | { readonly query: string }> {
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
    return labelsFromList(fitted(few, LIMITS.matchedText));
  }
}

function fitted(list: Labels, valueMax: number): Labels {
  const isLong = lengthOf(list) > ALERT_TEXT_MAX;
  const lengthMax = isLong
    ? Math.min(valueMax, Math.max(64, valueLengthFor(list, ALERT_TEXT_MAX)))
    : valueMax;
  return list.map((text, i) => (i % 2 === 0 ? cutName(text) : cutText(text, lengthMax)));
}

function lengthOf(list: Labels): number {
  return list.reduce((sum, text) => sum + text.length, 0);
}

function valueText(value: number): string {
  if (value === Infinity) return '+Inf';
  return value === -Infinity ? '-Inf' : String(value);
}
