/**
 * Plans the rename of a definition that the API owns.
 *
 * The fold recognizes a rename only if one command deletes the old name, creates the new name and changes every
 * reference. With separate requests, a running escalation would take the new name for somebody else, and page again.
 */

import { DEAD_MANS_SWITCH } from '#base/lib/text/dead-mans-switch.ts';
import { worded } from '#base/lib/text/form-messages.ts';
import type { Declined, WantedChange } from '#base/ports/definitions.ts';
import type { Warning } from '#base/ports/forms.ts';
import { definitionKey, kindsNamedAt, type DefinitionKind } from '#commands/config/definitions.ts';
import { LIMITS } from '#commands/limits.ts';
import { writtenMatcher } from '#commands/matchers.ts';
import { keysOfUse, titleOf } from '#fold/admin/definitions/references.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import { REFERRERS_MAX, withTexts } from '#service/queries/renames/definition-texts.ts';
import { Findings } from '#service/queries/renames/findings.ts';
import {
  followMatchers,
  labelsWithName,
  namesOldValue,
  type LabelChange,
} from '#service/queries/renames/matchers.ts';
import { followPatterns } from '#service/queries/renames/patterns.ts';
import { hasItem } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries, get } from '#state/store/table.ts';
import type { HttpModules } from '../modules.ts';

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
  readonly warnings: readonly Warning[];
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
  if (kind === 'monitors' && from === DEAD_MANS_SWITCH)
    return {
      declined: `only the name ${from} makes a monitor the dead man's switch, and keeps its URL secret: keep the name, or delete the monitor`,
    };
  const findings = new Findings();
  if (kind === 'heartbeats' && heartbeatsOf(state).get(from)?.keyHash === '')
    findings.warnings.add(
      worded(
        `the heartbeat has no key, so its URL is now /ping/${to}`,
        'change the job, or the heartbeat fires',
        {
          code: 'ping-url-changes',
          field: 'name',
          message: `the heartbeat has no key, so its URL changes to /ping/${to}`,
        },
      ),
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
  const mayHaveCredentials = kind === 'people' || kind === 'teams';
  changes.push(mayHaveCredentials ? { ...deletion, renamedTo: to } : deletion);
  return { changes, warnings: findings.shownWarnings() };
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
