/** Parses `--set` and `--without` into edits. A what-if applies each edit to every configuration in its range. */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import type { Fields } from '#base/schema/tree.ts';
import {
  leftOutReceiver,
  type ApplyConfig,
  type Config,
  type Route,
} from '#commands/config/config.ts';
import { maskedSections } from '#config/definitions/written.ts';
import { parseEdit, withEdit, type Edit } from '#config/edits.ts';
import { problemText } from '#config/problems.ts';
import { readConfig, type ReadConfig } from '#config/read.ts';
import { redactSecrets } from '#config/redact.ts';
import { ChangeRefused, type RequestedChange } from '#replay/what-if/changes.ts';
import type { DefinitionEdit } from '#replay/what-if/definitions.ts';
import { ruleSettingOf, withoutRule } from '#replay/what-if/rule-edits.ts';
import { withLists } from '#state/config/lists.ts';
import { withFilesOf } from '#tools/plan/recorded-files.ts';
import { renamesBetween } from '#tools/plan/renames.ts';
import { NOT_VALID_WITH_SECRETS, sectionsWithSecretsOf } from '#tools/plan/secrets-in-force.ts';
import { allChecks } from '#views/conditions/check-of-alert.ts';
import {
  withEditsInDefinition,
  withoutInDefinitions,
  withoutInterval,
} from './definition-edits.ts';
import { withoutSecrets } from './edit-problems.ts';

/** Edits of these sections skip the search for secrets, which takes a second in a large file. */
const WITHOUT_SECRETS = new Set<unknown>(['route', 'checks', 'escalations']);

export interface WantedEdit {
  readonly wanted: RequestedChange;
  /** Returns whether the edit has found its target in any configuration so far. */
  readonly hasApplied: () => boolean;
}

/**
 * Parses the values of `--set`, such as `checks.HighCpu.for=30s`.
 *
 * Edits of the file's text are applied first and all at once, before edits of Prometheus rules. One edit may refer to
 * something that another adds, and parsing the text again would undo earlier edits. With `keepsSecrets`, the edits change no
 * secret; see secrets-in-force.ts.
 */
export function parseSettings(
  texts: readonly string[],
  keepsSecrets = false,
): Parsed<readonly WantedEdit[]> {
  const edits: Edit[] = [];
  const ofRules: WantedEdit[] = [];
  for (const text of texts) {
    const edit = text.startsWith('rules.') ? ruleSettingOf(text) : parseEdit(text);
    if (!edit.ok) return edit;
    if (typeof edit.value === 'function') ofRules.push(modelEditOf(text, edit.value));
    else edits.push(edit.value);
  }
  const applied = new Set<Edit>();
  const ofText = edits.map((each, i): WantedEdit => {
    const edit = (command: ApplyConfig): ApplyConfig =>
      i === 0 ? withEdits(command, edits, applied, keepsSecrets) : command;
    const editDefinition: DefinitionEdit = (put, inForce) =>
      i === 0 ? withEditsInDefinition(put, inForce, edits, { keepsSecrets, used: applied }) : put;
    const wanted = { kind: 'edit', text: each.text, edit, editDefinition } as const;
    return { wanted, hasApplied: () => applied.has(each) };
  });
  return good([...ofText, ...ofRules]);
}

/** Returns the configuration with `edits` applied to its text. Adds to `applied` each edit whose path exists in it. */
function withEdits(
  command: ApplyConfig,
  edits: readonly Edit[],
  applied: Set<Edit>,
  keepsSecrets: boolean,
): ApplyConfig {
  if (command.source === '') {
    const message = 'a configuration of this log has no text, so --set has nothing to change';
    throw new ChangeRefused(`${message} (hint: --config FILE takes a whole one)`);
  }
  const found = new Set<Edit>();
  const { externalUrl, origin, source } = command;
  const edited = (given: Fields): Fields =>
    edits.reduce((sections, edit) => {
      const result = withEdit(sections, edit);
      if (result !== null) found.add(edit);
      return result ?? sections;
    }, given);
  const readEdited = (text: string, prepare = edited): ReadConfig =>
    readConfig(text, { file: origin, externalUrl, isRecorded: true, isSimulated: true, prepare });
  const read = readEdited(source);
  if (found.size === 0) return command;
  const texts = Array.from(found, ({ text }) => text).join(', ');
  if (!read.ok) {
    const masked = readEdited(redactSecrets(source));
    const problems = withoutSecrets(read.problems, masked.ok ? [] : masked.problems);
    throw new ChangeRefused(`with ${texts}: ${problems.map(problemText).join('; ')}`);
  }
  for (const edit of found) applied.add(edit);
  if (!keepsSecrets || edits.every(({ path }) => WITHOUT_SECRETS.has(path[0])))
    return withFilesOf(read.command, command);
  const kept = readEdited(source, (given) => {
    // Find renamed items by comparing the masked file before and after the edits, so that no secret decides it.
    const masked = maskedSections(given);
    return sectionsWithSecretsOf(edited(given), given, renamesBetween(masked, edited(masked)));
  });
  if (!kept.ok) throw new ChangeRefused(`with ${texts}: the file ${NOT_VALID_WITH_SECRETS}`);
  return withFilesOf(kept.command, command);
}

/** Parses a value of `--without`, such as `inhibition:2`, `interval:nights`, `receiver:team` or `check:HighCpu`. */
export function parseWithout(text: string): Parsed<WantedEdit> {
  const [, kind = '', name = ''] = /^(\w+):(.+)$/.exec(text) ?? [];
  const without = Object.hasOwn(WITHOUT, kind) ? WITHOUT[kind] : undefined;
  if (without === undefined) {
    const kinds = ['silence:ID', 'config:N', ...Object.keys(WITHOUT).map((each) => `${each}:NAME`)];
    return bad(`"${text}" names nothing to leave out`, `write one of ${kinds.join(', ')}`);
  }
  return good(
    modelEditOf(`no ${text}`, (config) => without(config, name), withoutInDefinitions(kind, name)),
  );
}

/**
 * Returns a change that applies `edit` to each parsed configuration. If `edit` returns null, that configuration stays
 * unchanged.
 */
function modelEditOf(
  text: string,
  edit: (config: Config) => Config | null,
  ofDefinition: DefinitionEdit | null = null,
): WantedEdit {
  let hasApplied = false;
  const wanted: RequestedChange = {
    kind: 'edit',
    text,
    edit: (command) => {
      const config = edit(command.config);
      if (config === null) return command;
      hasApplied = true;
      return { ...command, config };
    },
    editDefinition: (put, applied) => {
      const own = ofDefinition?.(put, applied) ?? put;
      hasApplied ||= own !== put;
      return own;
    },
  };
  return { wanted, hasApplied: () => hasApplied };
}

type Without = (config: Config, name: string) => Config | null;

/**
 * A function for each kind of thing that `--without` can remove. It returns null if the configuration has no such thing
 * with that name.
 */
const WITHOUT: Readonly<Record<string, Without | undefined>> = {
  inhibition: (config, name) => {
    const position = Number(name) - 1;
    if (config.inhibitRules[position] === undefined) return null;
    return { ...config, inhibitRules: config.inhibitRules.toSpliced(position, 1) };
  },
  interval: (config, name) => {
    if (!config.timeIntervals.some((each) => each.name === name)) return null;
    const schedules = config.schedules?.map((schedule) => ({
      ...schedule,
      rotations: schedule.rotations.map((rotation) => withoutInterval(rotation, name)),
    }));
    const route = eachRoute(config.route, (each) => withoutInterval(each, name));
    return { ...config, route, ...(schedules && { schedules }) };
  },
  escalation: (config, name) => {
    if (config.escalations?.some((each) => each.name === name) !== true) return null;
    const route = eachRoute(config.route, ({ escalation, ...rest }) =>
      escalation === undefined || escalation === name ? rest : { ...rest, escalation },
    );
    return { ...config, route };
  },
  subscription: (config, name) => {
    const { route, subscriptions = [] } = config;
    if (!subscriptions.some((each) => each.name === name)) return null;
    const routes = route.routes.filter((each) => each.subscription !== name);
    return withLists(
      { ...config, route: { ...route, routes } },
      { subscriptions: subscriptions.filter((each) => each.name !== name) },
    );
  },
  // The receiver and its routes remain, but without integrations it sends no notifications.
  receiver: (config, name) => {
    if (!config.receivers.some((each) => each.name === name)) return null;
    const receivers = config.receivers.map((each) =>
      each.name === name ? leftOutReceiver(each) : each,
    );
    return { ...config, receivers };
  },
  heartbeat: (config, name) => {
    if (config.heartbeats?.some((each) => each.name === name) !== true) return null;
    return { ...config, heartbeats: config.heartbeats.filter((each) => each.name !== name) };
  },
  intake: (config, name) => {
    if (config.intakes?.some((each) => each.name === name) !== true) return null;
    return { ...config, intakes: config.intakes.filter((each) => each.name !== name) };
  },
  rule: withoutRule,
  check: (config, name) => {
    if (!allChecks(config).some((each) => each.name === name)) return null;
    const { checks, expressionChecks = [], ...rest } = config;
    const others = expressionChecks.filter((each) => each.name !== name);
    const plain = { ...rest, checks: checks.filter((each) => each.name !== name) };
    return others.length === 0 ? plain : { ...plain, expressionChecks: others };
  },
};

function eachRoute(route: Route, edit: (route: Route) => Route): Route {
  return { ...edit(route), routes: route.routes.map((each) => eachRoute(each, edit)) };
}
