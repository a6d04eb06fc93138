/**
 * Plans the rename of a definition that the API owns, and the succession of a person who leaves.
 *
 * The fold recognizes a rename only if one command deletes the old name, creates the new name and changes every
 * reference. With separate requests, a running escalation would take the new name for somebody else, and page again.
 */

import {
  definitionKey,
  kindsNamedAt,
  type DefinitionKind,
} from '../../../../commands/config/definitions.ts';
import { LIMITS } from '../../../../commands/limits.ts';
import { writtenMatcher } from '../../../../commands/matchers.ts';
import { keysOfUse, titleOf } from '../../../../projections/fold/admin/definitions/references.ts';
import { heartbeatsOf } from '../../../../projections/fold/sources/heartbeats/definitions.ts';
import { hasItem } from '../../../../projections/fold/state/config/lists.ts';
import { hasRule } from '../../../../projections/fold/state/fold-rules.ts';
import type { State } from '../../../../projections/fold/state/state.ts';
import type { Interruptible } from '../../../../projections/fold/state/store/interruptible.ts';
import { entries, get } from '../../../../projections/fold/state/store/table.ts';
import type { Declined, WantedChange } from '../../../base/ports/definitions.ts';
import { Findings } from '../../../service/queries/renames/findings.ts';
import {
  followMatchers,
  labelsWithName,
  namesOldValue,
  type LabelChange,
} from '../../../service/queries/renames/matchers.ts';
import { followPatterns } from '../../../service/queries/renames/patterns.ts';
import type { HttpModules } from '../modules.ts';

/** The most definitions that may refer to a renamed definition, because planning their changes blocks the event loop. */
const REFERRERS_MAX = 2_000;

/** These patterns match the path of a key in a definition: the keys joined by dots, without the positions in lists. */
const PATTERN_KEYS = /^(?:series(?:\.\w+)?|exclude)$/;
const MATCHER_KEYS = /^(?:routes\.)*matchers$/;
/** Matches the keys below a route's `match`, and captures the name of the label. */
const MATCH_KEYS = /^(?:routes\.)+match\.(.*)$/;

interface Situation extends Pick<HttpModules, 'parseMatchers'> {
  readonly state: State;
  /** The present log time. */
  readonly now: number;
}

interface PlannedRename {
  readonly changes: readonly WantedChange[];
  readonly warnings: readonly string[];
}

/** Returns the changes of the rename, or declines with the reason for a conflict. */
export function* planRename(
  situation: Situation,
  kind: DefinitionKind,
  from: string,
  to: string,
): Interruptible<PlannedRename | Declined<string>> {
  const { state } = situation;
  const key = definitionKey(kind, from);
  const row = get(state.definitions, key);
  const deletion = { kind, name: from, value: null };
  // The deletion alone is refused with the right reason: the name is unknown, or the file owns it.
  if (row === undefined || state.config === null) return { changes: [deletion], warnings: [] };
  const { config } = state.config.command;
  if (hasItem(config, kind, to))
    return { declined: `${titleOf(kind, to)} exists already: choose another name` };
  if (kind === 'people' && to.length > LIMITS.actorName && get(state.accounts, from) !== undefined)
    return {
      declined: `a person with an account needs a name of at most ${LIMITS.actorName} characters`,
    };
  const findings = new Findings();
  if (kind === 'heartbeats' && heartbeatsOf(state).get(from)?.keyHash === '')
    findings.warnings.add(
      `the heartbeat has no key, so its URL is now /ping/${to} (hint: change the job, or the heartbeat fires)`,
    );
  const patterns = yield* followPatterns(state, row, to, findings);
  const labels = [...labelsWithName(config, row, to), ...patterns.labels];
  const matchers = yield* followMatchers(situation, row, labels, findings);
  const refusal = findings.refusal();
  if (refusal !== null) return { declined: refusal };
  const changes: WantedChange[] = [];
  for (const [, each] of entries(state.definitions)) {
    yield;
    const ownPatterns = each.kind === 'checks' ? patterns.byCheck.get(each.name) : undefined;
    const ownLabels = [...(matchers.get(each) ?? [])];
    const isUser = each.uses.some((use) => use.endsWith(from) && keysOfUse(use).includes(key));
    if (each !== row && !isUser && ownPatterns === undefined && ownLabels.length === 0) continue;
    const value = withTexts(JSON.parse(each.text), '', (text, path) => {
      if (text === from && kindsNamedAt(each.kind, path).includes(kind)) return to;
      if (PATTERN_KEYS.test(path)) return ownPatterns?.get(text) ?? text;
      if (MATCHER_KEYS.test(path)) return followedMatchers(text, ownLabels, situation);
      const label = MATCH_KEYS.exec(path)?.[1];
      return ownLabels.find((one) => one.label === label && one.from === text)?.to ?? text;
    }) as object;
    const { attachment } = each;
    if (each === row)
      changes.unshift({ kind, name: to, value: { ...value, name: to }, attachment });
    else if (JSON.stringify(value) !== JSON.stringify(JSON.parse(each.text)))
      changes.push({ kind: each.kind, name: each.name, value, attachment, followsRename: true });
    if (changes.length > REFERRERS_MAX + 1) {
      const users = `more than ${REFERRERS_MAX} definitions`;
      return { declined: `${titleOf(kind, from)} is used by ${users}: rename it in the file` };
    }
  }
  const mayHaveCredentials = (kind === 'people' || kind === 'teams') && hasRule(state, 'accounts');
  changes.push(mayHaveCredentials ? { ...deletion, renamedTo: to } : deletion);
  return { changes, warnings: findings.shownWarnings() };
}

/**
 * Returns the changes that delete the person `leaver`, and put `successor` in their place in every definition but teams.
 * The successor exists already, so the fold sees no rename. Without a successor, only teams may name the leaver.
 */
export function* planSuccession(
  state: State,
  leaver: string,
  successor: string | undefined,
): Interruptible<readonly WantedChange[] | Declined<string>> {
  const key = definitionKey('people', leaver);
  const changes: WantedChange[] = [
    { kind: 'people', name: leaver, value: null, ...(successor !== undefined && { successor }) },
  ];
  for (const [, { attachment, kind, name, text, uses }] of entries(state.definitions)) {
    yield;
    if (!uses.some((use) => use.endsWith(leaver) && keysOfUse(use).includes(key))) continue;
    const stored: unknown = JSON.parse(text);
    const replace = (each: string, path: string): string =>
      each === leaver && kindsNamedAt(kind, path).includes('people') ? (successor ?? each) : each;
    const value =
      kind === 'teams'
        ? withoutMember(stored as { readonly people: unknown }, leaver)
        : withNameOnce(withTexts(stored, '', replace), successor ?? leaver);
    changes.push({ kind, name, value, attachment });
    if (changes.length <= REFERRERS_MAX + 1) continue;
    const users = `more than ${REFERRERS_MAX} definitions`;
    return {
      declined: `${titleOf('people', leaver)} is used by ${users}: change some of them first`,
    };
  }
  return changes;
}

/** Returns a team without the leaver. The successor does not join it, because membership gives permissions. */
function withoutMember(team: { readonly people: unknown }, leaver: string): object {
  return { ...team, people: [team.people].flat().filter((each) => String(each) !== leaver) };
}

/**
 * Returns a copy of the JSON `value` in which no step and no shared turn has `name` twice. The turns of a rotation all
 * stay, also if the same person has several, because removing a turn would move everybody's shifts.
 */
function withNameOnce(value: unknown, name: string, key = ''): unknown {
  if (Array.isArray(value)) {
    const isName = (each: unknown): boolean => !(each instanceof Object) && String(each) === name;
    const first = value.findIndex(isName);
    const isSet = key === 'notify' || key === 'turn';
    return value
      .filter((each, i) => !isSet || i === first || !isName(each))
      .map((each) => withNameOnce(each, name, key === 'people' ? 'turn' : ''));
  }
  if (!(value instanceof Object)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([own, each]) => [own, withNameOnce(each, name, own)]),
  );
}

/** Returns a copy of the JSON `value`, which stands at `path`, with each scalar replaced by the result of `edit`. */
function withTexts(
  value: unknown,
  path: string,
  edit: (text: string, path: string) => string,
): unknown {
  if (Array.isArray(value)) return value.map((each) => withTexts(each, path, edit));
  if (value instanceof Object) {
    const prefix = path === '' ? '' : `${path}.`;
    return Object.fromEntries(
      Object.entries(value).map(([name, each]) => [name, withTexts(each, prefix + name, edit)]),
    );
  }
  if (value === null) return value;
  // YAML reads a name such as 2024 as a number.
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  const edited = edit(text, path);
  return edited === text ? value : edited;
}

/** Returns the text of some matchers with the new values of the labels. If no matcher changes, the text stays as it is. */
function followedMatchers(
  text: string,
  changes: readonly LabelChange[],
  { parseMatchers }: Situation,
): string {
  const parsed = changes.length === 0 ? null : parseMatchers(text);
  if (parsed?.ok !== true) return text;
  const followed = parsed.value.map((matcher) => {
    const change = changes.find((each) => namesOldValue(matcher, each));
    return change === undefined ? matcher : { ...matcher, value: change.to };
  });
  if (followed.every((each, i) => each === parsed.value[i])) return text;
  const list = followed.map(writtenMatcher).join(', ');
  return followed.length === 1 ? list : `{${list}}`;
}
