/**
 * The state of the editor for one definition: the draft, its YAML text, saving, and conflicts.
 *
 * Every write names the version that the user has seen, so it never overwrites an unseen change. A change on the server
 * never replaces the draft unless the user chooses so.
 */

import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { DefinitionItem, DefinitionKind } from '../../../../service/api/definitions.ts';
import { showMessage } from '../../../components/messages.tsx';
import { messageOf } from '../../../core/data.ts';
import { keepDraftTest, keepTestOfSameChannels } from '../../../core/last-tests.ts';
import { onChange } from '../../../core/live.ts';
import { go, leaving } from '../../../core/router.ts';
import { author } from '../../../core/settings.ts';
import { KINDS, linkAfterEditing } from '../kinds.ts';
import { withOwnTeam } from '../ownership.ts';
import { keysText, type Definition } from '../words.ts';
import { fieldText } from './draft.ts';
import { problemsOf, type KeyProblem } from './problems.ts';
import type { readYaml } from './read-yaml.ts';
import { hasStatus, readItem, renameItem, requireFreeName, writeItem } from './requests.ts';

export interface Subject {
  readonly kind: DefinitionKind;
  /** The stored definition that is being edited, or null for a new definition. */
  readonly item: DefinitionItem | null;
  /** The initial draft. */
  readonly first: Definition;
  /** Whether the initial draft is a copy of another definition. */
  readonly isCopy?: boolean;
  /** Turns the draft into the definition to store. If it rejects, nothing is saved, and the editor shows the error. */
  readonly prepare?: (draft: Definition) => Promise<Definition>;
  /** Is called as soon as the server has stored a draft. `name` is the name under which the editor will leave it. */
  readonly onStored?: (name: string, draft: Definition) => void;
}

interface Draft {
  readonly definition: Definition;
  /** The YAML as the user typed it. Null after a change in the form, which regenerates the text. */
  readonly typed: string | null;
  /** Why `typed` cannot be parsed, or null if it can. While it cannot, `definition` is the last version that could. */
  readonly unreadable: string | null;
  readonly isTouched: boolean;
}

/**
 * A change that somebody else made since the draft began. `theirs` is the server's current version, or null if the
 * definition was deleted.
 */
interface Conflict {
  readonly theirs: DefinitionItem | null;
}

export type Editing = ReturnType<typeof useEditing>;

function draftOf(definition: Definition): Draft {
  return { definition, typed: null, unreadable: null, isTouched: false };
}

/** The number of the server's warnings that are shown after saving. More would cover the page. */
const WARNINGS_MAX = 3;

function showWarnings(warnings: readonly string[], isLasting: boolean): void {
  for (const warning of warnings.slice(0, WARNINGS_MAX))
    showMessage(`Warning: ${warning}`, { isProblem: true, isLasting });
}

const READING = 'The text is being read.';
let parser: typeof readYaml | null = null;

export function useEditing({ first, isCopy, item, kind, onStored, prepare }: Subject) {
  const [base, setBase] = useState(item);
  const [draft, setDraft] = useState(
    draftOf(item === null ? withOwnTeam(kind, first, isCopy) : first),
  );
  const [conflict, setConflict] = useState<Conflict | null>(null);
  const [problems, setProblems] = useState<readonly KeyProblem[]>([]);
  const [isBusy, setBusy] = useState(false);
  /** Counts rejected saves. Each increase makes the page move the focus to the reason. */
  const [refusals, setRefusals] = useState(0);
  /** A save that is waiting for the YAML parser to load. */
  const [waiting, setWaiting] = useState<{ over: DefinitionItem | null } | null>(null);
  const { definition, isTouched, typed, unreadable } = draft;
  const written = useMemo(() => keysText(definition), [definition]);
  const isChanged =
    isTouched && (base === null || unreadable !== null || written !== keysText(base.definition));
  const name = base?.name ?? fieldText(definition['name']);
  /** The name that saving would give a stored definition, or null if the name stays. */
  const newName =
    base !== null && 'name' in definition && fieldText(definition['name']) !== name
      ? fieldText(definition['name'])
      : null;
  /** The draft under its stored name, by which the server finds its secrets and overrides. */
  const edits = useMemo(
    () => (newName === null ? definition : { ...definition, name: base?.definition['name'] }),
    [definition, base],
  );
  const isWriting = useRef(false);

  useEffect(() => {
    if (base?.owner !== 'api') return undefined;
    let newest = 0;
    const stop = onChange((changed) => {
      if (changed?.config === false || isWriting.current) return;
      const own = ++newest;
      readItem(kind, base.name).then(
        (theirs) => {
          const isOther = theirs === null || theirs.version > base.version;
          if (own === newest && isOther && !isWriting.current) setConflict({ theirs });
        },
        // Ignore the failure. Saving detects the conflict too.
        () => undefined,
      );
    });
    return () => {
      newest = -1;
      stop();
    };
  }, [base]);

  /** Saves the draft, or deletes the definition if `next` is null. */
  const store = async (next: Definition | null, over: DefinitionItem | null, as = name) => {
    const prepared = next !== null && prepare !== undefined ? await prepare(next) : next;
    const saved = await writeItem(kind, as, prepared, over);
    if (next !== null) onStored?.(newName ?? as, next);
    if (saved.version !== undefined && next !== null && over !== null)
      keepTestOfSameChannels(over, next, saved.version);
    if (saved.version !== undefined) keepDraftTest(next, as, saved.version);
    showWarnings(saved.warnings ?? [], next !== null);
  };

  /**
   * Saves the other edits first, and then renames. The fold recognizes a rename by its unchanged content, so in a single
   * command a running alert or escalation could take the definition for a new one.
   */
  const storeAndRename = async (over: DefinitionItem, to: string): Promise<void> => {
    await requireFreeName(kind, to);
    const hasEdits = keysText(edits) !== keysText(over.definition);
    if (hasEdits) await store(edits, over);
    try {
      const isOwnName = kind === 'people' && author.value.toLowerCase() === name.toLowerCase();
      showWarnings(await renameItem(kind, name, to), true);
      if (isOwnName) author.value = to;
    } catch (error) {
      const stored = hasEdits ? await readItem(kind, name).catch(() => null) : null;
      if (stored !== null) {
        setBase(stored);
        setConflict(null);
        setDraft({ ...draftOf({ ...stored.definition, name: to }), isTouched: true });
        showMessage('Your other changes are saved, but the new name is not.', { isProblem: true });
      }
      throw error;
    }
  };

  const write = async (next: Definition | null, over: DefinitionItem | null): Promise<void> => {
    if (isWriting.current) return;
    isWriting.current = true;
    setBusy(true);
    setProblems([]);
    const from = location.hash;
    const to = (next === null ? null : newName) ?? name;
    try {
      const isRename = to !== name && over !== null;
      await (isRename ? storeAndRename(over, to) : store(next, over, to));
      const outcome = next === null ? 'deleted' : isRename ? `saved as ${to}` : 'saved';
      showMessage(`The ${KINDS[kind].noun} ${isRename ? name : to} is ${outcome}.`);
      if (location.hash !== from) return;
      leaving.intercept = null;
      go(linkAfterEditing(kind, next === null ? undefined : to), { replace: true });
    } catch (error) {
      const isConflict = hasStatus(error, 412) || (over !== null && hasStatus(error, 404));
      const theirs = isConflict ? await readItem(kind, name).catch(() => undefined) : undefined;
      const text = messageOf(error);
      if (theirs !== undefined) setConflict({ theirs });
      else if (hasStatus(error, 400)) setProblems(problemsOf(text));
      else if (over === null && hasStatus(error, 409))
        setProblems([
          {
            key: 'name',
            text: text.replace(/: change it there and reload/, '. Choose another name'),
          },
        ]);
      else setProblems([{ key: '', text }]);
      setRefusals((count) => count + 1);
      isWriting.current = false;
      setBusy(false);
    }
  };

  const readTyped = (text: string): void =>
    setDraft((before) => {
      if (before.typed !== text) return before;
      const read = parser?.(text, kind) ?? { problem: READING };
      return 'problem' in read
        ? { ...before, unreadable: read.problem }
        : { ...before, definition: read.definition, unreadable: null };
    });
  const loadParser = async (): Promise<void> => {
    parser ??= (await import('./read-yaml.ts')).readYaml;
  };

  const editing = {
    kind,
    base,
    name,
    newName,
    definition,
    edits,
    text: typed ?? written,
    unreadable,
    isTyped: typed !== null,
    isChanged,
    isBusy,
    refusals,
    problems,
    // For a new definition, a conflict is about its name, so renaming the draft clears the conflict.
    conflict: base === null && conflict?.theirs?.name !== name ? null : conflict,
    /**
     * Applies a change from the form. An automatic suggestion does not count as an unsaved change, and never replaces
     * typed YAML.
     */
    change: (edit: (before: Definition) => Definition, isSuggestion = false): void => {
      if (!isSuggestion) setProblems([]);
      setDraft((before) =>
        before.unreadable !== null || (isSuggestion && before.typed !== null)
          ? before
          : { ...draftOf(edit(before.definition)), isTouched: before.isTouched || !isSuggestion },
      );
    },
    prepareText: (): void => void loadParser().catch(() => undefined),
    type(text: string): void {
      setProblems([]);
      setDraft((before) => ({ ...before, typed: text, isTouched: true }));
      readTyped(text);
      if (parser !== null) return;
      loadParser().then(
        () => readTyped(text),
        () => {
          const problem =
            'The reader of YAML could not be loaded: copy the text and reload the page.';
          setDraft((before) => ({ ...before, unreadable: problem }));
        },
      );
    },
    save(over = base): void {
      if (unreadable === READING) setWaiting({ over });
      else if (unreadable === null) void write(definition, over);
      else setRefusals((count) => count + 1);
    },
    /** Shows the server's reasons for rejecting the draft in a request other than saving. */
    refuse: (message: string): void => {
      setProblems(problemsOf(message));
      setRefusals((count) => count + 1);
    },
    remove: (): void => void write(null, base),
    takeTheirs(theirs: DefinitionItem): void {
      setBase(theirs);
      setDraft(draftOf(theirs.definition));
      setConflict(null);
      setProblems([]);
      const undo = (): void => {
        setBase(base);
        setDraft(draft);
        setConflict(conflict);
      };
      showMessage('The editor shows their version.', { undo });
    },
  };
  useEffect(() => {
    if (waiting === null || unreadable === READING) return;
    setWaiting(null);
    editing.save(waiting.over);
  }, [waiting, unreadable]);
  return editing;
}
