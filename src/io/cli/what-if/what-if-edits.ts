/** Changes of every configuration of a what-if: one value of the file, or one thing that is left out. */

import type { ApplyConfig, Config, Route } from '../../../commands/config.ts';
import { parseEdit, withEdit } from '../../config/edits.ts';
import { bad, good, type Parsed } from '../../lib/parsed.ts';
import { problemText } from '../../config/problems.ts';
import { readConfig } from '../../config/read.ts';
import { withRuleGroupsOf } from '../../config/rule-files/rule-files.ts';
import { allChecks } from '../../replay/checks/check-of-alert.ts';
import { ChangeRefused, type Wanted } from '../../replay/what-if/changes.ts';
import { ruleSettingOf, withoutRule } from './rule-edits.ts';

export interface WantedEdit {
  readonly wanted: Wanted;
  /** False until a configuration had what is to be changed. */
  readonly hasApplied: () => boolean;
}

/** Reads `checks.HighCpu.for=30s`. */
export function settingOf(text: string): Parsed<WantedEdit> {
  if (text.startsWith('rules.')) {
    const edit = ruleSettingOf(text);
    return edit.ok ? good(editingModel(text, edit.value)) : edit;
  }
  const parsed = parseEdit(text);
  if (!parsed.ok) return parsed;
  return good(
    editing(text, (command) => {
      if (command.source === '') {
        const message = 'a configuration of this log has no text, so --set has nothing to change';
        throw new ChangeRefused(`${message} (hint: --what-if FILE takes a whole one)`);
      }
      let isThere = false;
      const { externalUrl, origin, source, templates } = command;
      const read = readConfig(source, {
        file: origin,
        externalUrl,
        prepare: (sections) => {
          const edited = withEdit(sections, parsed.value);
          isThere = edited !== null;
          return edited ?? sections;
        },
      });
      if (!isThere) return null;
      if (!read.ok)
        throw new ChangeRefused(`with ${text}: ${read.problems.map(problemText).join('; ')}`);
      const config = withRuleGroupsOf(read.command.config, command.config);
      return {
        kind: 'config',
        ...read.command,
        config,
        ...(templates === undefined ? {} : { templates }),
      };
    }),
  );
}

/** Reads `inhibition:2`, `interval:nights`, `receiver:team` and `check:HighCpu`. */
export function leavingOut(text: string): Parsed<WantedEdit> {
  const [, kind = '', name = ''] = /^(\w+):(.+)$/.exec(text) ?? [];
  const without = Object.hasOwn(WITHOUT, kind) ? WITHOUT[kind] : undefined;
  if (without === undefined) {
    const kinds = ['silence:ID', 'config:N', ...Object.keys(WITHOUT).map((each) => `${each}:NAME`)];
    return bad(`"${text}" names nothing to leave out`, `write one of ${kinds.join(', ')}`);
  }
  return good(editingModel(`no ${text}`, (config) => without(config, name)));
}

function editingModel(text: string, edit: (config: Config) => Config | null): WantedEdit {
  return editing(text, (command) => {
    const config = edit(command.config);
    return config === null ? null : { ...command, config };
  });
}

type Without = (config: Config, name: string) => Config | null;

/** Each gives null where the configuration does not have it. */
const WITHOUT: Readonly<Record<string, Without | undefined>> = {
  inhibition: (config, name) => {
    const position = Number(name) - 1;
    if (config.inhibitRules[position] === undefined) return null;
    return { ...config, inhibitRules: config.inhibitRules.toSpliced(position, 1) };
  },
  interval: (config, name) => {
    if (!config.timeIntervals.some((each) => each.name === name)) return null;
    return { ...config, route: withoutInterval(config.route, name) };
  },
  // Its routes remain, but send no notifications.
  receiver: (config, name) => {
    if (!config.receivers.some((each) => each.name === name)) return null;
    const receivers = config.receivers.map((each) =>
      each.name === name ? { ...each, integrations: [] } : each,
    );
    return { ...config, receivers };
  },
  heartbeat: (config, name) => {
    if (config.heartbeats?.some((each) => each.name === name) !== true) return null;
    return { ...config, heartbeats: config.heartbeats.filter((each) => each.name !== name) };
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

function withoutInterval(route: Route, name: string): Route {
  return {
    ...route,
    muteIntervals: route.muteIntervals.filter((each) => each !== name),
    activeIntervals: route.activeIntervals.filter((each) => each !== name),
    routes: route.routes.map((each) => withoutInterval(each, name)),
  };
}

/** Applies `edit` once to each configuration; one that it answers null for stays as it is. */
function editing(text: string, edit: (command: ApplyConfig) => ApplyConfig | null): WantedEdit {
  let hasApplied = false;
  const wanted: Wanted = {
    kind: 'edit',
    text,
    edit: (command) => {
      const edited = edit(command);
      if (edited !== null) hasApplied = true;
      return edited ?? command;
    },
  };
  return { wanted, hasApplied: () => hasApplied };
}
