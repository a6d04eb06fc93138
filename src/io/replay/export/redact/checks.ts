/**
 * Writes checks as redacted items of a configuration file. The names of captures are kept, because they are label
 * names.
 */

import { durationText } from '#base/lib/time/durations.ts';
import type { Check, Condition } from '#commands/config/config.ts';
import { STALE_AFTER_MS, type ExpressionCheck } from '#commands/config/expression-checks.ts';
import { labelPairs, labelValue } from '#commands/labels.ts';
import type { NoFields } from '#commands/schema.ts';
import { ID_ANNOTATION } from '#fold/sources/conditions/composites.ts';
import { isPlain, type AnyCheck } from '#views/conditions/check-of-alert.ts';
import type { Context } from './context.ts';

export function checkOf(check: AnyCheck, context: Context): object {
  const { names, patterns } = context;
  const own = [...labelPairs(check.labels)].filter(([label]) => label !== 'alertname');
  const id = labelValue(check.annotations, ID_ANNOTATION);
  return {
    name: names.value('alertname', check.name),
    ...(isPlain(check) ? plainKeysOf(check, context) : expressionKeysOf(check, context)),
    ...(check.exclude && { exclude: check.exclude.map((pattern) => patterns.glob(pattern)) }),
    labels: Object.fromEntries(own.map(([label, value]) => [label, names.value(label, value)])),
    // The fold evaluates a check with this annotation as Hosted Graphite does.
    ...(id !== '' && { annotations: { [ID_ANNOTATION]: names.of('id', id) } }),
  };
}

function plainKeysOf(
  check: Omit<Check, 'annotations' | 'exclude' | 'labels' | 'name'>,
  { patterns }: Context,
): object {
  const { condition, forMs, series, staleAfterMs, ...unwritten } = check;
  unwritten satisfies NoFields;
  return {
    series: patterns.glob(series),
    ...conditionOf(condition),
    for: durationText(forMs),
    ...(staleAfterMs && { stale_after: durationText(staleAfterMs) }),
  };
}

function conditionOf(condition: Condition): Readonly<Record<string, unknown>> {
  const { high, kind, low, missingMs, recoverHigh, recoverLow } = condition;
  // A `recover` that equals its threshold is left out, so that it follows a what-if that moves the threshold.
  const hasOwnLow = recoverLow !== low;
  const hasOwnHigh = recoverHigh !== high;
  const conditions = {
    above: { above: high, ...(hasOwnHigh && { recover: recoverHigh }) },
    below: { below: low, ...(hasOwnLow && { recover: recoverLow }) },
    outside: {
      outside: [low, high],
      ...((hasOwnLow || hasOwnHigh) && { recover: [recoverLow, recoverHigh] }),
    },
    missing: { missing: durationText(missingMs) },
  };
  return conditions[kind];
}

function expressionKeysOf(check: ExpressionCheck, context: Context): object {
  const { names, patterns } = context;
  const { among, inputs, isNamed } = check;
  const inputName = (name: string): string => names.of('input', name).replaceAll('-', '_');
  const expression = (text: string | null): string | undefined =>
    // Every word that is not a number, a duration or a function is the name of an input.
    text?.replace(/(?<![\w.])[A-Za-z_]\w*\b(?!\s*\()/g, (word) =>
      isNamed ? inputName(word) : word,
    );
  const series = isNamed
    ? Object.fromEntries(
        inputs.map(({ name, pattern }) => [inputName(name), patterns.glob(pattern, 'input')]),
      )
    : patterns.glob(inputs[0]?.pattern ?? '');
  const staleAfter = { stale_after: durationText(check.staleAfterMs) };
  // A new field of a check does not compile until it is written here.
  const keys: Record<Exclude<keyof ExpressionCheck, 'name' | 'labels' | 'exclude'>, object> = {
    inputs: { series },
    isNamed: {},
    value: { value: expression(check.value) },
    when: { when: expression(check.when) },
    levels: thresholdsOf(check, context),
    forMs: among === null ? { for: durationText(check.forMs) } : {},
    among: among === null ? {} : { for: `${among.count} of ${among.readings}` },
    keepFiringMs: { keep_firing_for: durationText(check.keepFiringMs) },
    cooldownMs: { cooldown: durationText(check.cooldownMs) },
    staleAfterMs: check.staleAfterMs === STALE_AFTER_MS ? {} : staleAfter,
    keepsLastValue: check.keepsLastValue === true ? staleAfter : {},
    stepMs: check.stepMs === undefined ? {} : { step: durationText(check.stepMs) },
    delayMs: check.delayMs === undefined ? {} : { delay: durationText(check.delayMs) },
    noData: { no_data: check.noData },
    annotations: {},
  };
  return Object.fromEntries(Object.values(keys).flatMap((each) => Object.entries(each)));
}

function thresholdsOf({ levels }: ExpressionCheck, { names }: Context): object {
  const keys: Record<string, object> = {};
  for (const { severity, threshold } of levels) {
    if (threshold === null) return {};
    if (severity === null) return conditionOf(threshold);
    for (const [key, bound] of Object.entries(conditionOf(threshold))) {
      keys[key] = { ...keys[key], [names.value('severity', severity)]: bound };
    }
  }
  return keys;
}
