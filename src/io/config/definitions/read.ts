/**
 * Parses one definition from the API, with the same code that reads the sections of the file.
 *
 * A definition that is accepted here would also be accepted in the applied file, and would give the same model there.
 * This code reads no file and no environment variable, and does not parse the applied file again.
 */

import { keyHashOf } from '#base/lib/key-hash.ts';
import { detailOf, worded } from '#base/lib/text/form-messages.ts';
import { isObject, jsonObject } from '#base/lib/text/json-values.ts';
import { storedNumber } from '#base/lib/text/pasted-number.ts';
import { durationText } from '#base/lib/time/durations.ts';
import type { FormMessage } from '#base/ports/forms.ts';
import { GLOBAL_DEFAULTS, type GlobalSettings } from '#base/schema/global.ts';
import type { JsonSchema } from '#base/schema/json-schema.ts';
import { NUMBER_KEYS } from '#base/schema/providers.ts';
import { isFields, Scalar, type Fields, type Path, type Value } from '#base/schema/tree.ts';
import {
  lacksChannels,
  type ApplyConfig,
  type Config,
  type Receiver,
} from '#commands/config/config.ts';
import {
  defineSchema,
  DEFINITION_TEXT_MAX,
  KINDS,
  OWN_ROUTES_MAX,
  singular,
  type Definition,
  type DefinitionKind,
  type Model,
  type WrittenRoute,
} from '#commands/config/definitions.ts';
import { labelValue } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Matcher } from '#commands/matchers.ts';
import { MalformedCommand } from '#commands/schema.ts';
import { kindOfNamesake, type DefinitionName } from '#fold/admin/definitions/references.ts';
import { isOfKind, itemsIn } from '#state/config/lists.ts';
import { instructionCountOf, writtenOutSize } from '#state/match/regexps.ts';
import { DEFAULT_STATE_LIMITS } from '#state/state-limits.ts';
import { pathText, type Problem } from '../problems.ts';
import { warnOfOddValues } from '../read.ts';
import { Reader } from '../reader.ts';
import { readChecks } from '../sections/checks.ts';
import { readHeartbeats } from '../sections/heartbeats.ts';
import { readIntakes } from '../sections/intakes.ts';
import { readIntervals } from '../sections/intervals.ts';
import { Keys, type KeyedKind } from '../sections/keys.ts';
import { readMonitors } from '../sections/monitors.ts';
import { Names } from '../sections/names.ts';
import { readEscalations, readSchedules } from '../sections/on-call.ts';
import { readReceivers } from '../sections/receivers.ts';
import { readWrittenRoutes } from '../sections/routes.ts';
import { missingPeriodsOf } from '../sections/state-limits.ts';
import {
  readSubscriptions,
  subscriptionModelOf,
  type WrittenSubscription,
} from '../sections/subscriptions.ts';
import { readOwnerships, readTeams } from '../sections/teams.ts';
import { readReceiverTexts, type ReceiverText } from '../sections/templates.ts';
import { warnOfAnnouncements } from '../warnings/announcements.ts';
import { warnOfSkippedPerson, warnOfSteps } from '../warnings/escalations.ts';
import { warnOfCopiedPeople } from '../warnings/receivers.ts';
import { warnOfSubscriptions } from '../warnings/subscriptions.ts';
import { withHashedKey } from './stored-keys.ts';
import { formsBelow, faultOfJson, formsOf, treeOf } from './tree.ts';

export interface DefinitionContext {
  /** The applied configuration: `state.config.command`, or the command that a file was read into. */
  readonly applied: Pick<ApplyConfig, 'config' | 'externalUrl' | 'limits' | 'origin'>;
  readonly classicNames: boolean;
  /** The time zone that `location: Local` means. The default is the zone of this machine. */
  readonly localZone?: string;
  /** The `global` section of the applied file. Only receivers and people need it. */
  readonly global?: GlobalSettings;
  /** The names that the same command defines. The definition may refer to them although they do not exist yet. */
  readonly coming?: Partial<Record<DefinitionKind, readonly string[]>>;
  /** The names that the same command deletes. A renamed heartbeat or intake may take the key of its former name. */
  readonly going?: DefinitionContext['coming'];
}

/**
 * A problem of one definition. `path` is relative to the definition, and is empty if the problem concerns the whole
 * definition.
 */
export type DefinitionProblem = Pick<Problem, 'path' | 'message' | 'hint' | 'inForm'>;

export type ReadDefinition =
  | {
      readonly ok: true;
      readonly definition: Definition;
      readonly warnings: readonly DefinitionProblem[];
      /** If the definition is a receiver or a person: its settings that are templates. */
      readonly texts: readonly ReceiverText[];
    }
  | RefusedDefinition;

interface RefusedDefinition {
  readonly ok: false;
  readonly problems: readonly DefinitionProblem[];
  /** The problems, joined into one message. */
  readonly message: string;
  /** The parts of the problems that `message` names. */
  readonly parts: readonly FormMessage[];
}

const PROBLEMS_NAMED = 20;

/** Parses the definition `name`. `text` is the definition as JSON, and may omit the key `name`. */
export function readDefinition(
  kind: DefinitionKind,
  name: string,
  text: string,
  context: DefinitionContext,
): ReadDefinition {
  const refuse = (path: Path, message: string, hint = ''): ReadDefinition =>
    refusedDefinition(kind, [{ path: pathText(path), message, hint }]);
  const json = jsonObject(text);
  if (json === null) return refuse([], 'must be a JSON object');
  const { name: given = null, ...rest } = json;
  if (given !== null && given !== name && JSON.stringify(given) !== name) {
    const hint = 'leave it out; to rename, create the new name and delete the old one';
    return refuse(['name'], `is not ${JSON.stringify(name)}, the name in the request`, hint);
  }
  if (name.length > LIMITS.name) return refuse(['name'], `has over ${LIMITS.name} characters`);
  if (name === '.' || name === '..') return refuse(['name'], 'cannot be part of a URL');
  const fault = faultOfJson({ name, ...rest });
  if (fault !== null) return refuse(fault.path, fault.message);
  const written = JSON.stringify({ name, ...rest, ...storedTwilioChannels(rest) });
  const stored = withHashedKey(kind, written);
  if (stored.length > DEFINITION_TEXT_MAX) {
    return refuse([], `has ${stored.length} characters; the limit is ${DEFINITION_TEXT_MAX}`);
  }
  const item = treeOf({ name, ...rest }) as Fields;
  const { applied, classicNames } = context;
  const reader = new Reader(
    { [kind]: [item] },
    { file: applied.origin, classicNames, isDefinition: true },
  );
  refuseFiles(reader, item, [kind, 0], formsOf(kind));
  const costly = ['routes', 'digest', 'matchers'].find(
    (key) => sizeOf(item[key] ?? null) > EXPRESSIONS_MAX,
  );
  if (costly !== undefined) {
    const message = `its regular expressions have over ${EXPRESSIONS_MAX} instructions together`;
    reader.problem([kind, 0, costly], message, 'use smaller repeats, or fewer expressions');
  }
  if (reader.problems.length > 0) return refusedDefinition(kind, reader.problems);
  warnOfOddValues(reader, reader.sections, [], false);
  const names = new Names(reader, (wanted) => namesOutside(wanted, context));
  const receivers = kind === 'schedules' || kind === 'escalations' ? applied.config.receivers : [];
  // A person whom the same command changes may get a channel. The fold checks the result.
  for (const person of receivers.filter(lacksChannels))
    if (context.coming?.people?.includes(person.name) !== true)
      names.withoutChannels.add(person.name);
  const subscriptions = readSubscriptions(reader, names);
  const model = MODEL_READERS[kind]({ reader, names, item, context, subscriptions });
  const namesake = kindOfNamesake(applied.config, { kind, name });
  if (namesake !== undefined) {
    const hint = 'receivers, people and schedules share one set of names';
    reader.problem([kind, 0, 'name'], `a ${singular(namesake)} "${name}" exists already`, hint);
  }
  const hasRoutes = KINDS[kind].role === 'raises alerts';
  const routes = hasRoutes
    ? readRoutes(reader, names, item, [kind, 0, 'routes'])
    : subscriptions.map(({ route }) => route);
  checkMatchingCost(reader, routes, model, [kind, 0, hasRoutes ? 'routes' : 'matchers']);
  const texts = readReceiverTexts(reader);
  const [owned] = readOwnerships(reader, names, applied.config).ownerships ?? [];
  if (reader.problems.length > 0) return refusedDefinition(kind, reader.problems);
  const definition = {
    text: stored,
    attachment: '',
    model,
    routes,
    ...(owned && { team: owned.team }),
  };
  const unfit = whyUnstorable(kind, name, definition);
  if (unfit !== null) return refuse([], unfit);
  return { ok: true, definition, warnings: reader.warnings.map(withinItem), texts };
}

/**
 * Returns `twilio_configs` of a definition, with its pasted phone numbers rewritten. So the stored text, which users
 * see and export, has no invisible characters or typographic separators in a number.
 */
export function storedTwilioChannels({
  twilio_configs: list,
}: Readonly<Record<string, unknown>>): object {
  if (!Array.isArray(list)) return {};
  const entryOf = ([key, value]: [string, unknown]): [string, unknown] => [
    key,
    NUMBER_KEYS.includes(key) && typeof value === 'string' ? storedNumber(value) : value,
  ];
  const channels = list.map((each: unknown) =>
    isObject(each) ? Object.fromEntries(Object.entries(each).map(entryOf)) : each,
  );
  return { twilio_configs: channels };
}

/** Groups names by kind, in the form of `DefinitionContext.coming`. */
export function comingOf(all: readonly DefinitionName[]): NonNullable<DefinitionContext['coming']> {
  const coming: Partial<Record<DefinitionKind, string[]>> = {};
  for (const { kind, name } of all) (coming[kind] ??= []).push(name);
  return coming;
}

export function refusedDefinition(
  kind: DefinitionKind,
  found: readonly DefinitionProblem[],
): RefusedDefinition {
  const problems = found.map(withinItem);
  const parts = problems.slice(0, PROBLEMS_NAMED).map((each) => problemPartsOf(kind, each));
  const more = problems.length - parts.length;
  if (more > 0) parts.push(worded(`and ${more} more`));
  return { ok: false, problems, parts, message: parts.map(detailOf).join('; ') };
}

/** Matches a message that begins with a verb, such as `has no condition`. Its subject is the place before the colon. */
const LACKS_SUBJECT = /^(?:has|is|must|needs) /;
const WARNING_LACKS_SUBJECT = /^(?:is|has|expects|uses|can|may) /;

/** Words a problem, such as `routes[0].receiver: there is no receiver "x" (hint: did you mean "y"?)`. */
function problemPartsOf(kind: DefinitionKind, problem: DefinitionProblem): FormMessage {
  const whole = `the ${singular(kind)}`;
  const parts = partsAt(problem, `${whole}: `);
  const lacksSubject = parts.path === '' && LACKS_SUBJECT.test(parts.message);
  return lacksSubject ? { ...parts, message: `${whole} ${parts.message}` } : parts;
}

/**
 * Words a warning like a problem. But a warning about the whole definition gets no place if its message already names
 * the definition, as in `nobody is on call in the schedule "x"`.
 */
export function warningPartsOf(kind: DefinitionKind, warning: DefinitionProblem): FormMessage {
  const whole = `the ${singular(kind)}`;
  const parts = partsAt(
    withinItem(warning),
    warning.message.includes(`${whole} "`) ? '' : `${whole}: `,
  );
  return { ...parts, message: parts.message.replace(WARNING_LACKS_SUBJECT, 'this $&') };
}

/** `whole` begins the sentence if the problem has no path. */
function partsAt({ hint, inForm, message, path }: DefinitionProblem, whole: string): FormMessage {
  const parts = worded(message, hint, { ...inForm, path });
  return { ...parts, detail: ((path === '' ? whole : '') + parts.detail).toWellFormed() };
}

function withinItem(problem: DefinitionProblem): DefinitionProblem {
  const { hint, inForm, message, path } = problem;
  // A problem that the `Reader` found has a line, and its path begins with a section such as `checks[0]`. Remove that
  // prefix.
  const within = 'line' in problem ? path.replace(/^\w+\[0\]\.?/, '') : path;
  return { path: within, message, hint, ...(inForm && { inForm }) };
}

interface Reading {
  readonly reader: Reader;
  readonly names: Names;
  readonly item: Fields;
  readonly context: DefinitionContext;
  /** The definition, if it is a subscription that could be read. Otherwise empty. */
  readonly subscriptions: readonly WrittenSubscription[];
}

const MODEL_READERS: Readonly<Record<DefinitionKind, (reading: Reading) => Model>> = {
  checks: ({ context, reader }) => {
    const read = readChecks(reader, [], context.applied.config.monitors);
    const [[checks], [expressionChecks] = []] = [read.checks, read.expressionChecks];
    const { seriesExpiryMs } = context.applied.limits ?? DEFAULT_STATE_LIMITS;
    const isSet = seriesExpiryMs !== DEFAULT_STATE_LIMITS.seriesExpiryMs;
    if (isSet && missingPeriodsOf(read).some(([, ms]) => ms >= seriesExpiryMs)) {
      const message = `is not shorter than series_expiry, ${durationText(seriesExpiryMs)}`;
      const hint = 'its series would be forgotten before it can fire';
      reader.problem(['checks', 0, 'missing'], message, hint);
    }
    return { ...(checks && { checks }), ...(expressionChecks && { expressionChecks }) };
  },
  heartbeats: ({ context, item, reader }) => {
    const [heartbeats] = readHeartbeats(reader, {}, [], context.localZone).heartbeats ?? [];
    if (heartbeats === undefined || reader.problems.length > 0) return {};
    checkKey(reader, { kind: 'heartbeats', name: heartbeats.name }, item['key'], context);
    return { heartbeats };
  },
  intakes: ({ context, item, reader }) => {
    const [intakes] = readIntakes(reader, []).intakes ?? [];
    if (intakes === undefined || reader.problems.length > 0) return {};
    checkKey(reader, { kind: 'intakes', name: intakes.name }, item['key'], context);
    return { intakes };
  },
  monitors: ({ reader }) => {
    const [monitors] = readMonitors(reader);
    return { ...(monitors && { monitors }) };
  },
  receivers: ({ context, names, reader }) => {
    const global = { settings: context.global ?? GLOBAL_DEFAULTS };
    const [receivers] = readReceivers(reader, global, names);
    if (receivers !== undefined) checkFallbacks(reader, receivers, context.applied.config);
    return { ...(receivers && { receivers }) };
  },
  time_intervals: ({ context, reader }) => {
    const [timeIntervals] = readIntervals(reader, context.localZone);
    return { ...(timeIntervals && { timeIntervals }) };
  },
  people: ({ context, names, reader }) => {
    const global = { settings: context.global ?? GLOBAL_DEFAULTS };
    const [person] = readReceivers(reader, global, names, context.applied.externalUrl);
    if (person === undefined || reader.problems.length > 0) return {};
    const others = context.applied.config.receivers.filter(({ name }) => name !== person.name);
    warnOfCopiedPeople(reader, new Map([[person, ['people', 0]]]), others);
    warnOfSkippedPerson(reader, context.applied.config, person);
    return { receivers: person };
  },
  schedules: ({ context, names, reader }) => {
    const [schedules] = readSchedules(reader, names, context.localZone);
    if (schedules === undefined) return {};
    warnOfAnnouncements(reader, { ...context.applied.config, schedules: [schedules] });
    return { schedules };
  },
  escalations: ({ context, names, reader }) => {
    const [policy] = readEscalations(reader, names);
    if (policy === undefined) return {};
    warnOfSteps(reader, { ...context.applied.config, escalations: [policy] });
    return { escalations: policy };
  },
  subscriptions: ({ context, reader, subscriptions }) => {
    const [subscription] = subscriptions;
    if (subscription === undefined || reader.problems.length > 0) return {};
    warnOfSubscriptions(reader, context.applied.config, subscriptions);
    return { subscriptions: subscriptionModelOf(subscription) };
  },
  teams: ({ names, reader }) => {
    const [teams] = readTeams(reader, names).teams ?? [];
    return { ...(teams && { teams }) };
  },
};

function checkKey(
  reader: Reader,
  { kind, name }: { readonly kind: KeyedKind; readonly name: string },
  key: Value | undefined,
  { applied, going }: DefinitionContext,
): void {
  const replaced = new Set([name, ...(going?.[kind] ?? [])]);
  const others = (applied.config[kind] ?? []).filter((each) => !replaced.has(each.name));
  const hashOfName = keyHashOf(name);
  if (others.some(({ keyHash }) => keyHash === hashOfName)) {
    const owner = kind === 'heartbeats' ? 'a heartbeat' : 'an intake';
    reader.problem([kind, 0, 'name'], `is the key of ${owner}`, 'use another name');
  }
  if (!(key instanceof Scalar)) return;
  const at = [kind, 0, 'key'];
  const hash = new Keys(kind, others).addOfDefinition(name, key.text);
  if (/\$\{\w+\}/.test(key.text)) reader.problem(at, 'variables are not expanded', 'write the key');
  else if (!hash.ok) reader.problem(at, hash.message, hash.hint);
}

function checkFallbacks(reader: Reader, own: Receiver, config: Config): void {
  if (own.fallback === undefined || own.fallback.receiver === own.name) return;
  const fallbacks = new Map(config.receivers.map((each) => [each.name, each.fallback?.receiver]));
  const chain = new Set([own.name]);
  let next: string | undefined = own.fallback.receiver;
  for (; next !== undefined && !chain.has(next); next = fallbacks.get(next)) chain.add(next);
  if (next !== own.name) return;
  const cycle = [...chain, next].map((name) => `"${name}"`).join(' to ');
  const message = `the fallbacks form a cycle: ${cycle}`;
  reader.problem(['receivers', 0, 'fallback'], message, 'remove one of them');
}

function readRoutes(
  reader: Reader,
  names: Names,
  item: Fields,
  path: Path,
): readonly WrittenRoute[] {
  const countIn = (route: Value): number => {
    const routes = isFields(route) ? route['routes'] : null;
    if (!Array.isArray(routes)) return 0;
    return (routes as readonly Value[]).reduce((sum, each) => sum + 1 + countIn(each), 0);
  };
  const count = countIn(item);
  if (count <= OWN_ROUTES_MAX) return readWrittenRoutes(reader, names, item['routes'], path);
  reader.problem(path, `has ${count} routes; the limit is ${OWN_ROUTES_MAX}`);
  return [];
}

function namesOutside(kind: DefinitionKind, { applied, coming }: DefinitionContext): string[] {
  const items = KINDS[kind].lists.flatMap((list) => itemsIn(applied.config, list));
  const names = items.filter((item) => isOfKind(kind, item)).map(({ name }) => name);
  return names.concat(coming?.[kind] ?? []);
}

/**
 * The maximum number of instructions of all regular expressions in one definition. Compiling them blocks the event
 * loop. A file needs no such limit, because a separate thread reads it.
 */
const EXPRESSIONS_MAX = 2 * LIMITS.regexSize;

/** Estimates how many instructions the regular expressions in `value` compile to, without compiling them. */
function sizeOf(value: Value, isExpression = false): number {
  if (value === null) return 0;
  if (value instanceof Scalar) {
    return isExpression || /[=!]~/.test(value.text) ? writtenOutSize(value.text) : 0;
  }
  return Object.entries<Value>(value as Fields).reduce(
    (sum, [key, each]) => sum + sizeOf(each, isExpression || key === 'match_re'),
    0,
  );
}

/**
 * The maximum number of instructions that the regular expressions in the routes of one definition may execute for one
 * alert. Every member runs them during the fold.
 */
const MATCHING_STEPS_MAX = 4 * LIMITS.regexSteps;

function checkMatchingCost(
  reader: Reader,
  routes: readonly WrittenRoute[],
  { checks, expressionChecks, heartbeats }: Model,
  path: Path,
): void {
  const labels = (checks ?? expressionChecks ?? heartbeats)?.labels ?? [];
  const matchersOf = (route: WrittenRoute): readonly Matcher[] => [
    ...route.matchers,
    ...route.routes.flatMap(matchersOf),
  ];
  let steps = 0;
  for (const { name, op, value } of routes.flatMap(matchersOf)) {
    if (op === '=' || op === '!=') continue;
    // If the definition does not set the label, its value may come from a series name. Assume the longest value.
    const length = labelValue(labels, name).length || LIMITS.matchedText;
    steps += (instructionCountOf(value) * length) / LIMITS.matchedText;
    if (steps <= MATCHING_STEPS_MAX) continue;
    const message = `its regular expressions take over ${MATCHING_STEPS_MAX} steps for one alert`;
    reader.problem(path, message, 'use smaller repeats, fewer expressions, or shorter labels');
    return;
  }
}

/**
 * Matches the keys that make Tocsin read a file. `profile` of `sigv4` is included, because it selects a part of the AWS
 * files, which may name a program to run.
 */
export const NAMES_FILE = /_file$|(^|_)files$|^profile$/;
export const FILE_REFUSED = 'a definition of the API cannot name a file';

/**
 * Reports a problem for each setting that names a file. Only keys that the schema knows count as settings, because a
 * label or a header may have any name.
 */
function refuseFiles(reader: Reader, value: Value, path: Path, forms: readonly JsonSchema[]): void {
  if (value === null || value instanceof Scalar) return;
  if (!isFields(value)) {
    const inner = formsBelow(forms, null);
    for (const [i, each] of value.entries()) refuseFiles(reader, each, [...path, i], inner);
    return;
  }
  for (const [key, each] of Object.entries(value)) {
    const at = [...path, key];
    if (
      NAMES_FILE.test(key) &&
      forms.some(({ properties = {} }) => Object.hasOwn(properties, key))
    ) {
      const hint = key.endsWith('_file') ? `write the value as ${key.slice(0, -5)}, or ` : '';
      reader.problem(at, FILE_REFUSED, `${hint}put this item into the configuration file`);
    } else {
      refuseFiles(reader, each, at, formsBelow(forms, key));
    }
  }
}

const ANY_REQUEST = '00000000-0000-4000-8000-000000000000';

/** Returns why the definition exceeds a limit of the log, or null if it fits. A file is checked in the same way. */
function whyUnstorable(kind: DefinitionKind, name: string, definition: Definition): string | null {
  const changes = [{ kind, name, expected: null, definition }];
  try {
    defineSchema.encode({ request: ANY_REQUEST, readWith: null, changes, actor: undefined }, '');
    return null;
  } catch (error) {
    if (error instanceof MalformedCommand) return error.message;
    throw error;
  }
}
