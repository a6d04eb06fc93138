/**
 * The functions and variables that vmalert adds to the templates of Prometheus rules. Source: VictoriaMetrics,
 * app/vmalert. Pure.
 */

import type { AlertingRule } from '#commands/config/rule-groups.ts';
import { numberOf, stringFunction } from '../functions/functions.ts';
import { secondsOf, timeOf } from '../functions/rule-functions.ts';
import type { FunctionSet } from '../operands.ts';
import { escapeHtml, escapeQuery } from '../quoting.ts';
import { duration, TIME_METHODS } from '../time.ts';
import { GoTime, type GoFunction, type GoValue } from '../values.ts';

export const VMALERT_FUNCTIONS: FunctionSet = new Map<string, GoFunction>([
  ['crlfEscape', stringFunction((text) => text.replaceAll('\n', '\\n').replaceAll('\r', '\\r'))],
  ['htmlEscape', stringFunction(escapeHtml)],
  ['jsonEscape', stringFunction((text) => JSON.stringify(text))],
  ['quotesEscape', stringFunction((text) => JSON.stringify(text).slice(1, -1))],
  ['pathEscape', stringFunction(escapePath)],
  ['queryEscape', stringFunction(escapeQuery)],
  ['parseDurationTime', stringFunction((text) => durationOfMs(secondsOf(text) * 1_000))],
  [
    'formatTime',
    {
      parameters: ['string', 'any'],
      call: ([layout = null, seconds = null], run) =>
        TIME_METHODS.get('Format')?.call([layout], run, timeOf(numberOf(seconds))) ?? null,
    },
  ],
]);

/** Go's `url.PathEscape`, which leaves `$ & + : = @` as they are. */
function escapePath(text: string): string {
  return escapeQuery(text)
    .replaceAll('+', '%20')
    .replace(/%(?:24|26|2B|3A|3D|40)/g, (escaped) => decodeURIComponent(escaped));
}

function durationOfMs(ms: number): GoValue {
  return duration(BigInt(Math.round(ms)) * 1_000_000n);
}

/** Maps each of vmalert's variables to the field of the template data that it reads. */
const FIELDS = {
  activeAt: 'ActiveAt',
  alertID: 'AlertID',
  expr: 'Expr',
  for: 'For',
  groupID: 'GroupID',
  isPartial: 'IsPartial',
  type: 'Type',
} as const;

const USE = new RegExp(
  `\\$(?:${Object.keys(FIELDS).join('|')})\\b|\\.(?:${Object.values(FIELDS).join('|')})\\b`,
);

/**
 * Returns whether a template may read one of vmalert's variables or fields. Other templates get only the data that
 * Prometheus provides.
 */
export function readsVmalertData(text: string): boolean {
  return USE.test(text);
}

export const VMALERT_VARIABLES: string = Object.entries(FIELDS)
  .map(([variable, field]) => `{{$${variable} := .${field}}}`)
  .join('');

/**
 * Returns the fields that vmalert adds to the template data. `activeAtMs` is a wall-clock time. `AlertID` and `GroupID`
 * are 0, because they identify pages of vmalert that Tocsin does not have.
 */
export function vmalertData(
  { expr, forMs }: AlertingRule,
  activeAtMs: number,
): Readonly<Record<(typeof FIELDS)[keyof typeof FIELDS], GoValue>> {
  return {
    ActiveAt: GoTime.ofMs(activeAtMs),
    AlertID: 0n,
    Expr: expr,
    For: durationOfMs(forMs),
    GroupID: 0n,
    IsPartial: false,
    Type: 'prometheus',
  };
}
