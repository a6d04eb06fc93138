/**
 * The state of the editor for one definition: the draft, its YAML text, saving, and conflicts.
 *
 * Every write names the version that the user has seen, so it never overwrites an unseen change. A change on the server
 * never replaces the draft unless the user chooses so.
 */

import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { DefinitionItem, DefinitionKind } from '#service/api/definitions.ts';
import type { FormField } from '#service/api/forms.ts';
import type { FormMessage, Warning } from '#service/api/problems.ts';
import { showMessage } from '../../../components/messages.tsx';
import { missingScopeMessage } from '../../../core/access.ts';
import { messageOf } from '../../../core/data.ts';
import {
  keepDraftTest,
  keepTestOfRenamed,
  keepTestOfSameChannels,
} from '../../../core/last-tests.ts';
import { onChange } from '../../../core/live.ts';
import { pastPoint } from '../../../core/past.ts';
import { hasStatus, RequestError } from '../../../core/request.ts';
import { go, leaving } from '../../../core/router.ts';
import { author } from '../../../core/settings.ts';
import { KINDS, linkAfterEditing } from '../kinds.ts';
import { isOtherTeam } from '../ownership.ts';
import { confirmWarnings, showLateWarnings } from '../warnings/warnings.tsx';
import { distinct, existingIn, warningOf, warningsIn } from '../warnings/words.ts';
import { keysText, type Definition } from '../words.ts';
import { withChosenTeam, withOwnTeam } from './chosen-team.ts';
import { fieldText } from './draft.ts';
import { problemsOf, type KeyProblem } from './problems.ts';
import type { readYaml } from './read-yaml.ts';
import {
  dryRun,
  problemsOfRefusal,
  readItem,
  renameItem,
  requireFreeName,
  writeItem,
} from './requests.ts';
import { useAnswer } from './use-answer.ts';

export interface Subject {
  readonly kind: DefinitionKind;
  /** The stored definition that is being edited, or null for a new definition. */
  readonly item: DefinitionItem | null;
  /** The initial draft. */
  readonly first: Definition;
  /** Whether the initial draft is a copy of another definition. */
  readonly isCopy?: boolean;
  /** The fields beside which warnings are shown. */
  readonly form?: FormField;
  /** Whether the form has its own notice in place of a warning of the dry run. */
  readonly hasOwnNotice?: (warning: FormMessage) => boolean;
  /** Returns the warnings to confirm before saving. By default, these are the `warnings` of the dry run. */
  readonly review?: (
    draft: Definition,
    warnings: readonly FormMessage[],
  ) => Promise<readonly Warning[]>;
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

/** Removes the spaces around a typed name. A stored name stays as it is, because a change would rename the definition. */
function withTrimmedName(definition: Definition, base: DefinitionItem | null): Definition {
  const { name } = definition;
  const isTyped = typeof name === 'string' && name !== base?.name;
  return isTyped ? { ...definition, name: name.trim() } : definition;
}

/** Returns why the user cannot save, or null if they can. */
function whyNoSaving(
  kind: DefinitionKind,
  base: DefinitionItem | null,
  conflict: Conflict | null,
): string | null {
  const { noun, scope } = KINDS[kind];
  if (pastPoint !== null) return 'This page shows the past, where nothing can be saved.';
  if (base !== null && (conflict?.theirs ?? base).owner === 'file') {
    return `The configuration file owns this ${noun}, so it cannot be saved here.`;
  }
  const team = (conflict?.theirs ?? base)?.team;
  if (isOtherTeam(team))
    return `This ${noun} belongs to the team ${team}. Only its members and admins can change it.`;
  return missingScopeMessage(scope)?.replace(/^This/, 'Saving') ?? null;
}

/** Returns the problems of a failed write. For a new definition, status 409 means that its name is taken. */
function problemsOfFailure(error: unknown, isNew: boolean): readonly KeyProblem[] {
  if (!(error instanceof RequestError)) return [{ key: '', text: messageOf(error) }];
  if (error.status === 400) return problemsOf(error);
  if (error.status !== 409 || !isNew) return [{ key: '', text: error.message }];
  return problemsOf(error).map(({ text }) => ({ key: 'name', text }));
}

/** How long the editor waits after the last input before it asks for the warnings. */
const PAUSE_MS = 500;
const NO_FIELDS: FormField = { type: 'yaml' };

const READING = 'The text is being read.';
let parser: typeof readYaml | null = null;

export function useEditing(subject: Subject) {
  const { first, form = NO_FIELDS, isCopy, item, kind, onStored, prepare, review } = subject;
  const [base, setBase] = useState(item);
  const [initial] = useState(() => (item === null ? withOwnTeam(kind, first, isCopy) : first));
  const [draft, setDraft] = useState(draftOf(initial));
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
  /** The draft as it is saved. The form keeps the name as it is typed, so that the user can type a space within it. */
  const trimmed = useMemo(() => withTrimmedName(definition, base), [definition, base]);
  const name = base?.name ?? fieldText(trimmed['name']);
  /** The name that saving would give a stored definition, or null if the name stays. */
  const newName =
    base !== null && 'name' in trimmed && fieldText(trimmed['name']) !== name
      ? fieldText(trimmed['name'])
      : null;
  /** The draft under its stored name, by which the server finds its secrets and overrides. */
  const edits = useMemo(
    () => (newName === null ? trimmed : { ...trimmed, name: base?.definition['name'] }),
    [trimmed, base],
  );
  const isWriting = useRef(false);
  const why = whyNoSaving(kind, base, conflict);
  const planned = { definition: edits, ...(newName && { name: newName }) };
  const dryRunKey = why === null ? JSON.stringify([planned, base?.version, refusals]) : null;
  const found = useAnswer(dryRunKey, PAUSE_MS, () => dryRun(kind, name, planned, base)).value;
  const warnings = distinct([...warningsIn(found), ...existingIn(found)])
    .filter((each) => !subject.hasOwnNotice?.(each))
    .map((each) => ({
      ...warningOf(each, form),
      isExisting: existingIn(found).some(({ detail }) => detail === each.detail),
    }));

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

  /** Saves the draft, or deletes the definition if `next` is null. Returns the server's warnings. */
  const store = async (next: Definition | null, over: DefinitionItem | null, as = name) => {
    const saved = await writeItem(kind, as, next, over);
    if (next !== null) onStored?.(newName ?? as, next);
    if (saved.version !== undefined && next !== null && over !== null)
      keepTestOfSameChannels(over, next, saved.version);
    if (saved.version !== undefined) keepDraftTest(next, as, saved.version);
    return warningsIn(saved);
  };

  /**
   * Saves the other edits first, and then renames. The fold recognizes a rename by its unchanged content, so in a single
   * command a running alert or escalation could take the definition for a new one. Adds the server's warnings to
   * `answered`.
   */
  const storeAndRename = async (
    next: Definition,
    over: DefinitionItem,
    to: string,
    answered: FormMessage[],
  ) => {
    const hasEdits = keysText(edits) !== keysText(over.definition);
    if (hasEdits) answered.push(...(await store(next, over)));
    try {
      const isOwnName = kind === 'people' && author.value.toLowerCase() === name.toLowerCase();
      const before = hasEdits ? await readItem(kind, name) : over;
      answered.push(...(await renameItem(kind, name, to)));
      if (isOwnName) author.value = to;
      const after = await readItem(kind, to).catch(() => null);
      if (before !== null && after !== null) keepTestOfRenamed(before, after);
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

  /** `seen` has the warnings that the user has already confirmed. */
  const write = async (
    next: Definition | null,
    over: DefinitionItem | null,
    seen: Warning[] = [],
  ): Promise<void> => {
    if (isWriting.current) return;
    isWriting.current = true;
    setBusy(true);
    setProblems([]);
    const from = location.hash;
    const to = (next === null ? null : newName) ?? name;
    const answered: FormMessage[] = [];
    const showLate = () =>
      showLateWarnings(
        `${next === null ? 'Deleted' : 'Saved'}, with a warning`,
        { form, warnings: answered },
        seen,
      );
    const resumeEditing = (): void => {
      setRefusals((count) => count + 1);
      isWriting.current = false;
      setBusy(false);
    };
    try {
      const isRename = to !== name && over !== null;
      if (isRename) await requireFreeName(kind, to);
      const wanted = isRename ? edits : next;
      const prepared = wanted && ((await prepare?.(wanted)) ?? wanted);
      if (prepared !== null) {
        // The warnings in the form may be outdated or out of view, so each save has its own dry run.
        const body = { definition: prepared, ...(isRename && { name: to }) };
        const outcome = await dryRun(kind, isRename ? name : to, body, over);
        const caused = warningsIn(outcome);
        const asked = (await review?.(prepared, caused)) ?? caused;
        if (asked.length > 0 && location.hash !== from)
          return showMessage(`${to} is not saved, because the change causes a warning.`, {
            isProblem: true,
          });
        setBusy(asked.length === 0);
        if (!(await confirmWarnings({ form, warnings: asked }))) return resumeEditing();
        setBusy(true);
        seen.push(...caused, ...existingIn(outcome));
      }
      if (isRename && prepared !== null) await storeAndRename(prepared, over, to, answered);
      else answered.push(...(await store(prepared, over, to)));
      const outcome = next === null ? 'deleted' : isRename ? `saved as ${to}` : 'saved';
      showMessage(`The ${KINDS[kind].noun} ${isRename ? name : to} is ${outcome}.`);
      if (location.hash === from) leaving.intercept = null;
      await showLate();
      if (location.hash !== from) return;
      go(linkAfterEditing(kind, next === null ? undefined : to), { replace: true });
    } catch (error) {
      const isConflict = hasStatus(error, 412) || (over !== null && hasStatus(error, 404));
      const theirs = isConflict ? await readItem(kind, name).catch(() => undefined) : undefined;
      if (theirs === undefined) setProblems(problemsOfFailure(error, over === null));
      else setConflict({ theirs });
      await showLate();
      resumeEditing();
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
    warnings,
    whyNoSaving: why,
    // For a new definition, a conflict is about its name, so renaming the draft clears the conflict.
    conflict: base === null && conflict?.theirs?.name !== name ? null : conflict,
    /**
     * Applies a change from the form. An automatic suggestion does not count as an unsaved change, and never replaces
     * typed YAML.
     */
    change: (edit: (before: Definition) => Definition, isSuggestion = false): void => {
      if (!isSuggestion) setProblems([]);
      const edited = (before: Definition): Definition =>
        base === null
          ? withChosenTeam(kind, before, edit(before), isCopy ? null : initial)
          : edit(before);
      setDraft((before) =>
        before.unreadable !== null || (isSuggestion && before.typed !== null)
          ? before
          : { ...draftOf(edited(before.definition)), isTouched: before.isTouched || !isSuggestion },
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
      else if (unreadable === null) void write(trimmed, over);
      else setRefusals((count) => count + 1);
    },
    /** Shows the server's reasons for rejecting the draft in a request other than saving. */
    refuse: (error: unknown): void => {
      setProblems(problemsOfRefusal(error));
      setRefusals((count) => count + 1);
    },
    remove: (seen: readonly Warning[]): void => void write(null, base, [...seen]),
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
