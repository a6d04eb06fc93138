/**
 * Applies the edits between two configuration files to the other files of the history. A replay then shows what these
 * edits change, and not what else was edited in its range.
 */

import type { Fields } from '#base/schema/tree.ts';
import type { ApplyConfig, Config } from '#commands/config/config.ts';
import { DEFINITION_KINDS, KINDS } from '#commands/config/definitions.ts';
import { nameOf, sectionsOf } from '#config/config-difference.ts';
import { yamlText } from '#config/definitions/yaml-text.ts';
import { readConfig } from '#config/read.ts';
import { rebased } from '#config/rebase.ts';
import { withRuleGroupsOf } from '#config/rule-files/rule-files.ts';
import { itemsOf } from '#config/sharding/written.ts';
import { isSameData } from '#state/store/collections.ts';
import { withFilesOf } from './recorded-files.ts';

/** The most results that are kept. A what-if asks for each recorded file several times. */
const KEPT_MAX = 16;

export const MISFIT =
  'an earlier configuration of the range is not valid with the edits, so the whole new file was replayed in its place, ' +
  'and some differences may come from other edits (hint: begin later with --from; tocsin config log lists the reloads)';

export class FileEdits {
  /** True once a recorded file was not valid with the edits, so that the edited file has replaced it as a whole. */
  hasMisfit = false;
  readonly #base: ApplyConfig;
  readonly #edited: ApplyConfig;
  readonly #kept: (readonly [recorded: ApplyConfig, result: ApplyConfig])[] = [];

  constructor(base: ApplyConfig, edited: ApplyConfig) {
    this.#base = base;
    this.#edited = edited;
  }

  /** Returns a recorded file with the edits. Returns the same object if the edits change nothing in that file. */
  readonly applyTo = (recorded: ApplyConfig): ApplyConfig => {
    const known = this.#kept.find(([each]) => isSameFile(each, recorded));
    if (known !== undefined) return known[0] === known[1] ? recorded : known[1];
    const result = this.#withEdits(recorded);
    this.hasMisfit ||= result === null;
    this.#kept.unshift([recorded, result ?? this.#edited]);
    this.#kept.splice(KEPT_MAX);
    return result ?? this.#edited;
  };

  #withEdits(recorded: ApplyConfig): ApplyConfig | null {
    const base = this.#base;
    const edited = this.#edited;
    if (isSameFile(base, edited)) return recorded;
    if (recorded.source === '') return null;
    const ofEdited = sectionsOf(edited.source);
    const ofRecorded = sectionsOf(recorded.source);
    const sections = rebased(sectionsOf(base.source), ofEdited, ofRecorded);
    const monitors = rebased(rulesOf(base), rulesOf(edited), rulesOf(recorded));
    const templates = rebased(base.templates, edited.templates, recorded.templates);
    const read =
      withSections(recorded, sections) ??
      withSections(recorded, withReferredItems(withReferredItems(sections, ofEdited), ofRecorded));
    if (read === null) return null;
    const { templates: _recorded, ...rest } = read;
    const config = withRuleGroupsOf(read.config, { monitors } as Config);
    return { ...rest, config, ...(templates?.length && { templates }) };
  }
}

function rulesOf({ config }: ApplyConfig): readonly Partial<Config['monitors'][number]>[] {
  return config.monitors.map(({ name, ruleGroups }) => ({
    name,
    ...(ruleGroups && { ruleGroups }),
  }));
}

function isSameFile(one: ApplyConfig, other: ApplyConfig): boolean {
  return (
    one.source === other.source &&
    isSameData([one.templates, rulesOf(one)], [other.templates, rulesOf(other)])
  );
}

/**
 * Reads `sections` in place of the text of a recorded file, and takes the templates, rules and keys from that file. Returns
 * null if the result is not valid. The problems are dropped, because they may quote a recorded secret.
 */
export function withSections(recorded: ApplyConfig, sections: Fields): ApplyConfig | null {
  const { externalUrl, origin: file } = recorded;
  const options = { file, externalUrl, isRecorded: true, isSimulated: true };
  const read = readConfig(yamlText(sections), options);
  return read.ok ? withFilesOf(read.command, recorded) : null;
}

/**
 * Adds the receivers, people, schedules, policies, teams and time intervals of `other` that `sections` lacks. An edit may
 * name such an item in a file from before the item was added, and an unused item changes no notification.
 */
export function withReferredItems(sections: Fields, other: Fields): Fields {
  const kinds = DEFINITION_KINDS.filter((kind) => KINDS[kind].role === 'is referred to');
  const lists = [...kinds, 'mute_time_intervals'].flatMap((kind) => {
    const own = itemsOf(sections[kind]);
    const names = new Set(own.map(nameOf));
    const missing = itemsOf(other[kind]).filter((item) => !names.has(nameOf(item)));
    return missing.length === 0 ? [] : [[kind, [...own, ...missing]] as const];
  });
  return { ...sections, ...Object.fromEntries(lists) };
}
