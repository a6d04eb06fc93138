/** Predicts `tocsin definition apply`. It runs the node's own code for changes of definitions on a copy of the state. */

import { detailOf, partsOf } from '#base/lib/text/form-messages.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import type { DefinitionsChanged } from '#base/ports/definitions.ts';
import type { KeptView } from '#base/ports/node.ts';
import { GLOBAL_DEFAULTS, type GlobalSettings } from '#base/schema/global.ts';
import type { Value } from '#base/schema/tree.ts';
import type { ApplyConfig } from '#commands/config/config.ts';
import { definitionKey, type DefinitionKind } from '#commands/config/definitions.ts';
import { sectionsOf } from '#config/config-difference.ts';
import { comingOf, readDefinition, storedTwilioChannels } from '#config/definitions/read.ts';
import { formsOf, treeOf, typedValue } from '#config/definitions/tree.ts';
import { hiddenValue, shownDefinition } from '#config/definitions/written.ts';
import { readConfig } from '#config/read.ts';
import { rebased } from '#config/rebase.ts';
import { DefinitionChanges } from '#daemon/app/config/definitions.ts';
import { realClock, realRandom } from '#daemon/app/process/system-ports.ts';
import { targetsOf, usesOf, type DefinitionName } from '#fold/admin/definitions/references.ts';
import { Projection } from '#fold/projection.ts';
import { definitionIn, type Put } from '#replay/recording/definitions.ts';
import type { RequestedChange } from '#replay/what-if/changes.ts';
import type { DefinitionEdit } from '#replay/what-if/definitions.ts';
import { fileCommandOf, isInFile } from '#state/config/lists.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { isSameData } from '#state/store/collections.ts';
import { editLines } from './edit-lines.ts';
import { withReferredItems, withSections } from './file-edits.ts';
import { newWarnings, NO_PROPOSAL, type Present, type Proposal } from './proposal.ts';
import { withSecretsInForce } from './secrets-in-force.ts';

/** One item of a file of definitions. */
interface Item extends DefinitionName {
  readonly definition: unknown;
  /** Prefixes a message with the position of the key `path` in the file. */
  readonly located: (message: string, path?: string) => string;
}

/** A plan cannot know who will apply the file, so it does not check the rights of teams. */
const ANY_ADMIN = { actor: undefined, author: '', person: null, scopes: ['admin'] } as const;

const keyOf = ({ kind, name }: DefinitionName): string => definitionKey(kind, name);

/** `items` are in the order in which they would be applied. With `baseItems`, only the edits since that version count. */
export async function proposeDefinitions(
  present: Present,
  items: readonly Item[],
  baseItems?: readonly Item[],
): Promise<Proposal> {
  const { state: before } = present;
  const { origin: file, source } = configOf(before).command;
  const recorded = readConfig(source, { file, isRecorded: true, isSimulated: true });
  const global = recorded.ok ? recorded.global : GLOBAL_DEFAULTS;
  const projection = new Projection(before);
  const changes = changesOn(projection, present, global);
  const bases = new Map(baseItems?.map((item) => [keyOf(item), item.definition]));
  const refusals: string[] = [];
  const warnings: string[] = [];
  const editsByKey = new Map<string, readonly string[]>();
  for (const item of items) {
    const { kind, name } = item;
    const base = bases.get(keyOf(item));
    const stored = definitionIn(before, item);
    if (stored !== null && isSameData(base, item.definition)) continue;
    const known: unknown = stored === null ? undefined : { name, ...JSON.parse(stored.text) };
    const shown = known === undefined ? undefined : hiddenValue(kind, known);
    // First validate the item with its own secrets, as `tocsin definition apply` would send it.
    const valid = await changes.validate({ kind, name, value: item.definition });
    if (!valid.ok) {
      refusals.push(...refusalLines(item, valid, projection.state, global));
      continue;
    }
    const own = (
      base === undefined || shown === undefined
        ? item.definition
        : withEdits(kind, base, item.definition, shown)
    ) as Readonly<Record<string, unknown>>;
    const named = { name, ...own, ...storedTwilioChannels(own) };
    const value = withSecretsInForce(
      [named, hiddenValue(kind, named)],
      [known, shown],
      [kind, [name]],
    );
    editsByKey.set(keyOf(item), editLinesOf(kind, known, named));
    const done = await changes.change(
      () => [{ kind, name, value, onlyIfChanged: true }],
      ANY_ADMIN,
    );
    if ('declined' in done) continue;
    if (!done.ok) refusals.push(...refusalLines(item, done, projection.state, global));
    else if (done.definitions.length > 0)
      warnings.push(
        ...done.warnings.map((each) => item.located(detailOf(each), partsOf(each).path)),
      );
  }
  const after = projection.keep();
  const changed = putsOf(after, items).filter(
    (put) =>
      (editsByKey.get(keyOf(put)) ?? []).length > 0 ||
      !isSameData(put.definition, definitionIn(before, put)),
  );
  const edits = [...editsByKey.values()].flat();
  const notes = keptItemNotes(before, items, baseItems);
  const proposal = { ...NO_PROPOSAL, edits, notes, refusals, warnings: newWarnings(warnings) };
  if (refusals.length > 0) return proposal;
  if (changed.length === 0) return { ...proposal, after };
  return { ...proposal, after, ...replayOf(changed, present, after, global) };
}

/** Says that an item stays if it is removed from the file, or renamed there. Only `baseItems` can show which item that is. */
function keptItemNotes(
  state: State,
  items: readonly Item[],
  baseItems?: readonly Item[],
): readonly string[] {
  const exists = (item: Item): boolean => definitionIn(state, item) !== null;
  if (baseItems === undefined) return items.every(exists) ? [] : [DELETES_NOTHING];
  const keys = new Set(items.map(keyOf));
  return baseItems
    .filter((item) => !keys.has(keyOf(item)) && exists(item))
    .map(
      (item) =>
        `the file no longer has ${keyOf(item)}, but it stays, because applying a file deletes nothing (hint: tocsin definition rm ${item.kind} ${shellQuoted(item.name)})`,
    );
}

const DELETES_NOTHING =
  'applying a file deletes nothing, so if you have renamed an item, the item with the old name stays too (hint: delete it with tocsin definition rm)';

/** Returns the node's code for changes of definitions. It folds each change into `projection`, and writes to no log. */
function changesOn(
  projection: Projection,
  present: Present,
  global: GlobalSettings,
): DefinitionChanges {
  const { at, now, term } = present;
  let { index } = present;
  const view = (): KeptView => ({ at, index, term, state: projection.keep() });
  return new DefinitionChanges({
    node: {
      view,
      keptView: view,
      time: () => ({ at, offsetMs: now - at }),
      propose: (commands) => {
        projection.apply(++index, { at, commands });
        return Promise.resolve({ ok: true, index, at });
      },
    },
    clock: realClock,
    random: realRandom,
    classicNames: false,
    globalOf: () => Promise.resolve(global),
  });
}

function putsOf(state: State, names: readonly DefinitionName[]): readonly Put[] {
  return names.flatMap(({ kind, name }) => {
    const definition = definitionIn(state, { kind, name });
    return definition === null ? [] : [{ kind, name, expected: null, definition }];
  });
}

/** `stored` is undefined for a new definition. */
function editLinesOf(kind: DefinitionKind, stored: unknown, edited: unknown): readonly string[] {
  const textOf = (items: readonly unknown[]): string => JSON.stringify({ [kind]: items });
  return editLines(textOf(stored === undefined ? [] : [stored]), textOf([edited]));
}

/** Like `rebased`, for the JSON of a definition. */
function withEdits(
  kind: DefinitionKind,
  ...versions: readonly [unknown, unknown, unknown]
): unknown {
  return typedValue(rebased(...(versions.map(treeOf) as [Value, Value, Value])), formsOf(kind));
}

/**
 * A mask in the item stands for a stored secret, which a problem could quote. So if the stored definition has a secret,
 * a problem keeps its reason only if the item has the same problem with its masks.
 */
function refusalLines(
  { definition, kind, located, name }: Item,
  { message, problems = [] }: Extract<DefinitionsChanged, { readonly ok: false }>,
  state: State,
  global: GlobalSettings,
): readonly string[] {
  const isOfReader = problems.length > 0 && problems.map(detailOf).join('; ') === message;
  if (!isOfReader) return [located(message, '')];
  const context = { applied: configOf(state).command, classicNames: false, global };
  const masked = readDefinition(kind, name, JSON.stringify(definition), context);
  const harmless = new Set(masked.ok ? [] : masked.parts.map(detailOf));
  const stored = definitionIn(state, { kind, name })?.text ?? '{}';
  const hasSecret = !isSameData(JSON.parse(stored), JSON.parse(shownDefinition(kind, stored)));
  return problems.map(({ detail, path }) =>
    located(!hasSecret || harmless.has(detail) ? detail : `${path || name} ${WITHHELD}`, path),
  );
}

const WITHHELD = 'is not valid; the reason is not shown, because it may quote a stored secret';

/** Returns the changes that give the edits to each recorded version of a definition, and that create the new definitions. */
function replayOf(
  changed: readonly Put[],
  { configuredAt, state: before }: Present,
  after: State,
  global: GlobalSettings,
): Pick<Proposal, 'incomplete' | 'wanted'> {
  const usedBy = ({ definition }: Put): readonly DefinitionName[] =>
    usesOf(definition).flatMap(targetsOf);
  const isNew = (put: Put): boolean => definitionIn(before, put) === null;
  // The edits may name something that was created during the range, so the replay needs that from the start.
  const used = new Map(changed.flatMap(usedBy).map((each) => [keyOf(each), each]));
  for (const each of used.values())
    for (const next of putsOf(after, [each]).flatMap(usedBy)) used.set(keyOf(next), next);
  const puts = [
    ...putsOf(after, [...used.values()]),
    ...changed.filter((put) => isNew(put) && !used.has(keyOf(put))),
  ];
  const inForce = fileCommandOf(configOf(before));
  const ofFile = [...used.values()].filter(({ kind, name }) =>
    isInFile(inForce.config, kind, name),
  );
  const edit = (file: ApplyConfig): ApplyConfig =>
    ofFile.every(({ kind, name }) => isInFile(file.config, kind, name))
      ? file
      : (withSections(
          file,
          withReferredItems(sectionsOf(file.source), sectionsOf(inForce.source)),
        ) ?? file);
  const byKey = new Map(changed.map((put) => [keyOf(put), put]));
  const misfits = new Set<string>();
  const editDefinition: DefinitionEdit = (put, applied) => {
    const edited = byKey.get(keyOf(put));
    const base = definitionIn(before, put);
    if (edited === undefined) return put;
    if (base === null || base.text === put.definition.text) return edited;
    const [was, is, own] = [base, edited.definition, put.definition].map(({ text }): unknown =>
      JSON.parse(text),
    );
    const coming = comingOf([...usedBy(put), ...usedBy(edited)]);
    const text = JSON.stringify(withEdits(put.kind, was, is, own));
    const read = readDefinition(put.kind, put.name, text, {
      applied,
      classicNames: false,
      coming,
      global,
    });
    if (read.ok) return { ...put, definition: read.definition };
    misfits.add(
      `an earlier version of ${keyOf(put)} is not valid with the edits, so the new version was replayed in its place (hint: begin later with --from)`,
    );
    return edited;
  };
  const text = 'the edited definitions';
  const wanted: readonly RequestedChange[] = [
    { kind: 'definitions', puts, from: configuredAt + 1, text },
    { kind: 'edit', edit, editDefinition, text },
  ];
  return { wanted, incomplete: () => [...misfits] };
}
