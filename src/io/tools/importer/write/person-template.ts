/**
 * Reads the file of `--person-template`. No vendor exports the credentials of a channel, so this file says which
 * channel of Tocsin replaces each of the vendor's methods.
 *
 * Each channel is tried with made-up addresses. So a mistake is reported with its line before anything is fetched.
 */

import type { JsonObject } from '#base/lib/text/json-values.ts';
import { maybe } from '#base/schema/fields.ts';
import { isFields, Scalar, type Fields, type Path, type Value } from '#base/schema/tree.ts';
import { FILE_REFUSED, NAMES_FILE, type DefinitionProblem } from '#config/definitions/read.ts';
import { formsBelow, formsOf, typedValue } from '#config/definitions/tree.ts';
import { didYouMean } from '#config/nearest.ts';
import { pathText, type Problem } from '#config/problems.ts';
import { Reader } from '#config/reader.ts';
import { period, urgencyField } from '#config/sections/on-call-fields.ts';
import { INTEGRATION_TYPES } from '#config/sections/receivers.ts';
import { METHODS, type Method } from '../account.ts';
import {
  filled,
  globalKeysOf,
  PLACEHOLDERS,
  problemsOfChannel,
  type ChannelTemplate,
  type Placeholder,
  type Values,
} from './channels.ts';

/** The channels that replace each method of the vendor. The list of a method may be empty. */
export type PersonTemplate = Readonly<Record<Method, readonly ChannelTemplate[]>>;

export type ReadPersonTemplate =
  | { readonly ok: true; readonly template: PersonTemplate }
  | { readonly ok: false; readonly problems: readonly Problem[] };

const LISTS = [...INTEGRATION_TYPES].map((type) => `${type}_configs`);

const EXAMPLE = "write for example app: {ntfy_configs: [{topic: '${secret}'}]}";

const MADE_UP: Values = {
  email: 'ana@example.com',
  phone: '+15005550009',
  name: 'ana',
  slack_id: 'U0123ABCDEF',
  secret: '0123456789abcdef0123456789abcdef',
};

export function readPersonTemplate(text: string, fileName: string): ReadPersonTemplate {
  const reader = new Reader(text, { file: fileName, classicNames: false, emptyHint: EXAMPLE });
  const template: Record<Method, ChannelTemplate[]> = {
    email: [],
    sms: [],
    call: [],
    app: [],
    chat: [],
  };
  const readList = (list: string, value: Value, path: Path, method?: Method): void => {
    for (const [item, at] of reader.items(value, path)) {
      const channel = readChannel(reader, { list, item, path: at, method });
      if (channel !== null) template[method ?? methodOf(channel)].push(channel);
    }
  };
  for (const [key, value] of Object.entries(reader.sections)) {
    const method = METHODS.find((each) => each === key);
    if (LISTS.includes(key)) {
      readList(key, value, [key]);
    } else if (method === undefined) {
      const known = `the keys are ${METHODS.join(', ')}, and lists of channels such as ntfy_configs`;
      reader.problem([key], 'unknown key', didYouMean(key, [...METHODS, ...LISTS]) || known);
    } else if (!isFields(value)) {
      reader.problem([key], 'must be a map with lists of channels', EXAMPLE);
    } else {
      for (const [list, items] of Object.entries(value)) {
        if (LISTS.includes(list)) readList(list, items, [key, list], method);
        else reader.unknownKey([key], list, LISTS);
      }
    }
  }
  if (reader.problems.length === 0 && METHODS.every((method) => template[method].length === 0)) {
    reader.problem([], 'the template has no channel', EXAMPLE);
  }
  const { problems } = reader;
  return problems.length === 0 ? { ok: true, template } : { ok: false, problems };
}

export function isCall({ list, settings }: Pick<ChannelTemplate, 'list' | 'settings'>): boolean {
  return list === 'twilio_configs' && settings['type'] === 'call';
}

/** Returns the method that a channel at the top level of the file replaces. */
function methodOf(channel: ChannelTemplate): Method {
  if (channel.list === 'email_configs') return 'email';
  if (isCall(channel)) return 'call';
  return channel.placeholders.includes('phone') ? 'sms' : 'app';
}

interface WrittenChannel {
  readonly list: string;
  readonly item: Value;
  readonly path: Path;
  /** Undefined for a channel at the top level of the file. */
  readonly method: Method | undefined;
}

/** Returns null after it has reported the problems of the channel. */
function readChannel(reader: Reader, written: WrittenChannel): ChannelTemplate | null {
  const { item, list, path } = written;
  if (!isFields(item)) {
    reader.problem(path, 'must be a map (key: value)', 'write {} for a channel without keys');
    return null;
  }
  const { after, urgency: givenUrgency, ...given } = item;
  const afterMs = reader.read(maybe(period), after, [...path, 'after']) ?? 0;
  const urgency = reader.read(urgencyField, givenUrgency, [...path, 'urgency']);
  const keys = withImpliedKeys(given, written);
  const placeholders = readPlaceholders(reader, keys, path);
  if (placeholders === null) return null;
  const forms = formsBelow(formsBelow(formsOf('people'), list), null);
  const settings = typedValue(keys, forms) as JsonObject;
  const tried = filled(settings, MADE_UP);
  const problems = problemsOfChannel(list, tried);
  for (const problem of problems) report(reader, problem, written);
  if (problems.length > 0) return null;
  return { list, settings, placeholders, afterMs, urgency, globalKeys: globalKeysOf(list, tried) };
}

/** Adds the keys that go without saying: `to` of an e-mail or of Twilio, and Twilio's `type` below `call`. */
function withImpliedKeys(given: Fields, { list, method }: WrittenChannel): Fields {
  const orElse = (key: string, text: string): Fields => ({
    [key]: given[key] ?? new Scalar(text, false),
  });
  if (list === 'email_configs') return { ...given, ...orElse('to', '${email}') };
  if (list !== 'twilio_configs') return given;
  return {
    ...given,
    ...orElse('to', '${phone}'),
    ...(method === 'call' && orElse('type', 'call')),
  };
}

/** Returns the placeholders that the channel uses, or null after it has reported an unknown placeholder. */
function readPlaceholders(reader: Reader, keys: Fields, path: Path): readonly Placeholder[] | null {
  const used = new Set<Placeholder>();
  let hasUnknown = false;
  for (const [at, value] of valuesIn(keys, path)) {
    if (!(value instanceof Scalar)) continue;
    for (const [whole, name = ''] of value.text.matchAll(/\$\{([^{}]*)\}?/g)) {
      const known = PLACEHOLDERS.find((each) => whole === `\${${each}}`);
      // In a Go template, `${1}` is a group of the regular expression of `reReplaceAll`.
      const isGroup = /^\d+$/.test(name) && value.text.includes('{{');
      if (known !== undefined) used.add(known);
      if (known !== undefined || isGroup) continue;
      hasUnknown = true;
      const all = PLACEHOLDERS.map((each) => `\${${each}}`).join(', ');
      const hint = `the placeholders are ${all}; environment variables are not expanded`;
      reader.problem(at, `${whole} is not a placeholder`, hint);
    }
  }
  return hasUnknown ? null : [...used];
}

/** Reports a problem of a filled channel at the key of the template that has caused the problem. */
function report(reader: Reader, problem: DefinitionProblem, written: WrittenChannel): void {
  const [below = []] =
    [...valuesIn(written.item, [])].find(
      ([path]) => pathText([written.list, 0, ...path]) === problem.path,
    ) ?? [];
  const at = [...written.path, ...below];
  const key = String(below.at(-1));
  if (!NAMES_FILE.test(key) || problem.message !== FILE_REFUSED) {
    reader.problem(at, problem.message, problem.hint);
    return;
  }
  const hint = key.endsWith('_file')
    ? `write the value itself as ${key.slice(0, -'_file'.length)}`
    : 'remove the key, and write the value itself';
  reader.problem(at, 'imported people are definitions, and a definition cannot name a file', hint);
}

/** Yields `value` and every value within it, each with its path. */
function* valuesIn(value: Value, path: Path): Generator<readonly [Path, Value]> {
  yield [path, value];
  if (value === null || value instanceof Scalar) return;
  const inner = isFields(value) ? Object.entries(value) : [...value.entries()];
  for (const [step, each] of inner) yield* valuesIn(each, [...path, step]);
}
