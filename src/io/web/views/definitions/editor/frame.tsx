/**
 * The parts that the editors of all kinds share: the heading, the YAML panel, the conflict notice, the buttons, and the
 * warning about leaving with unsaved changes.
 */

import type { ComponentChildren } from 'preact';
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { Confirm } from '../../../components/confirm.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { Help, HELP_OF_KIND } from '../../../components/help.tsx';
import { Icon } from '../../../components/icon.tsx';
import { Problem } from '../../../components/notices.tsx';
import { submitWith } from '../../../components/submit.ts';
import { pastPoint } from '../../../core/past.ts';
import { go, leaving, linkTo, route } from '../../../core/router.ts';
import { editLink, KINDS, linkAfterEditing } from '../kinds.ts';
import { isOtherTeam } from '../ownership.ts';
import { FieldWarnings } from '../warnings/field-warnings.tsx';
import { sectionText, type Definition } from '../words.ts';
import { Conflict } from './conflict.tsx';
import { DeleteDialog } from './delete-dialog.tsx';
import type { Editing } from './editing.ts';
import { FieldErrors } from './fields.tsx';
import type { KeyProblem } from './problems.ts';

interface FrameProps {
  readonly editing: Editing;
  /** If true, the definition is only shown. Otherwise a user who cannot save may still try changes. */
  readonly isReadOnly?: boolean;
  readonly children: ComponentChildren;
}

/**
 * The frame around an editor. `refusal` is the server's message if the draft is known to be invalid. `notice` stays in
 * view above the button Save. `outcome` is the definition that saving would store, if it differs from the draft.
 */
export function Frame({
  children,
  editing,
  isReadOnly = false,
  notice,
  outcome = editing.definition,
  refusal,
}: FrameProps & {
  readonly outcome?: Definition;
  readonly notice?: ComponentChildren;
  readonly refusal?: string | undefined;
}) {
  const { base, conflict, isBusy, isChanged, kind, name, problems, refusals } = editing;
  const { noun } = KINDS[kind];
  const form = useRef<HTMLFormElement>(null);
  const [dialog, setDialog] = useState<'delete' | 'yaml' | null>(null);
  const [copied, setCopied] = useState<string | null>(null);
  const isUnsaved = isChanged && copied !== editing.text;
  const [heldLink, setHeldLink] = useLeaving(isUnsaved);
  const why = editing.whyNoSaving;
  const back =
    pastPoint === null
      ? linkAfterEditing(kind, base?.name)
      : linkTo(['checks'], { show: 'series' });
  const position = route.value.query.get('position') ?? '0';
  const title = base === null ? `New ${noun}` : `${isReadOnly ? '' : 'Edit '}${base.name}`;
  useEffect(() => {
    document.title = `${title} · Tocsin`;
  }, [title]);
  useEffect(() => {
    if (refusals === 0) return;
    const reason =
      form.current?.querySelector<HTMLElement>('.conflict') ??
      form.current?.querySelector<HTMLElement>('[aria-invalid=true]:enabled, .at-fault') ??
      form.current?.querySelector<HTMLElement>('.remark.tone-warn, .notice.tone-warn');
    reason?.focus();
    reason?.scrollIntoView({ block: 'center' });
  }, [refusals]);
  return (
    <form
      ref={form}
      class="page editor"
      onSubmit={submitWith(() => {
        if (why === null || editing.unreadable !== null) editing.save();
        else setDialog('yaml');
      })}
      onKeyDown={(event) => {
        if (event.key !== 'Enter') return;
        const isSaving = event.ctrlKey || event.metaKey;
        // Enter alone must not submit the form. Users press it to finish typing a value, and a saved check can notify
        // somebody.
        if (isSaving || event.target instanceof HTMLInputElement) event.preventDefault();
        if (isSaving && dialog === null && heldLink === null) form.current?.requestSubmit();
      }}
    >
      <div class="bar">
        <h1>
          {base === null ? title : !isReadOnly && 'Edit '}
          {base !== null && <bdi>{base.name}</bdi>}
        </h1>
        <span class="end">
          <Help {...HELP_OF_KIND[kind]} />
        </span>
      </div>
      {why !== null && (
        <p class="notice tone-info">
          <Icon name="info" />
          <span>
            {why}{' '}
            {base?.owner === 'file' && (
              <>
                To change it, edit <code>{base.name}</code> under <code>{kind}:</code> in the file
                that Tocsin was started with, and run <code>tocsin reload</code>.{' '}
              </>
            )}
            {!isReadOnly && 'You can try changes here, and copy the YAML.'}
          </span>
        </p>
      )}
      {conflict !== null && <Conflict editing={editing} theirs={conflict.theirs} />}
      {children}
      <FieldWarnings editing={editing} path={[]} />
      <div class="closing">
        {notice}
        {problems.map(({ key, text }) => key === '' && <Problem key={text} message={text} />)}
        <div class="bar">
          <Button kind="primary" type="submit" icon={why === null ? 'check' : 'copy'}>
            {why !== null ? 'Copy YAML' : isBusy ? 'Saving…' : 'Save'}
          </Button>
          {base !== null &&
            (base.owner === 'file' || isOtherTeam(base.team)) &&
            kind !== 'people' &&
            pastPoint === null && (
              <ButtonLink
                icon="plus"
                needs={KINDS[kind].scope}
                href={editLink(kind, { copy: base.name, position })}
              >
                Make an editable copy
              </ButtonLink>
            )}
          <ButtonLink href={back}>{why === null ? 'Cancel' : 'Close'}</ButtonLink>
          {isUnsaved && why === null && <span class="soft small unsaved">Not saved yet</span>}
          {base !== null && why === null && (
            <span class="end">
              <Button kind="danger" onClick={() => setDialog('delete')}>
                Delete
              </Button>
            </span>
          )}
        </div>
      </div>
      {dialog === 'delete' && <DeleteDialog editing={editing} onClose={() => setDialog(null)} />}
      {dialog === 'yaml' && (
        <Yaml
          refusal={refusal}
          text={sectionText(kind, { ...outcome, name: editing.newName ?? name })}
          onCopied={() => setCopied(editing.text)}
          onClose={() => setDialog(null)}
        />
      )}
      {heldLink !== null && (
        <Confirm
          title="Leave without saving?"
          does="Discard changes"
          onConfirm={() => {
            leaving.intercept = null;
            go(heldLink);
          }}
          onClose={() => setHeldLink(null)}
        >
          <p>Your changes to this {noun} would be lost.</p>
        </Confirm>
      )}
    </form>
  );
}

/**
 * Intercepts navigation while there are unsaved changes. Returns the link that awaits the user's confirmation, and its
 * setter.
 */
function useLeaving(isUnsaved: boolean) {
  const held = useState<string | null>(null);
  useLayoutEffect(() => {
    if (!isUnsaved) return undefined;
    const warn = (event: Event): void => event.preventDefault();
    leaving.intercept = held[1];
    addEventListener('beforeunload', warn);
    return () => {
      leaving.intercept = null;
      removeEventListener('beforeunload', warn);
    };
  }, [isUnsaved]);
  return held;
}

interface YamlProps {
  readonly text: string;
  readonly refusal: string | undefined;
  readonly onCopied: () => void;
  readonly onClose: () => void;
}

function Yaml({ onClose, onCopied, refusal, text }: YamlProps) {
  const [isCopied, setCopied] = useState(false);
  const markCopied = (): void => {
    setCopied(true);
    onCopied();
  };
  useEffect(() => {
    // Browsers provide the clipboard API only over HTTPS.
    (navigator.clipboard as Clipboard | undefined)
      ?.writeText(text)
      .then(markCopied, () => undefined);
  }, []);
  return (
    <Dialog title="YAML for the configuration file" onClose={onClose}>
      <textarea
        class="input yaml"
        aria-label="YAML to copy"
        readOnly
        autofocus
        rows={Math.min(18, text.split('\n').length)}
        value={text}
        onFocus={({ currentTarget }) => currentTarget.select()}
        onCopy={markCopied}
      />
      <p class="soft small" role="status">
        {isCopied ? 'Copied.' : 'Copy this text.'} Put the item into its section of the file, and
        reload the configuration.
      </p>
      <Problem message={refusal === undefined ? null : `The file would be refused: ${refusal}`} />
    </Dialog>
  );
}

interface TextPanelProps extends FrameProps {
  /** The errors that no field of the form shows. */
  readonly problems: readonly KeyProblem[];
}

/** The text area with the whole definition as YAML. `children` is the hint below it. */
export function TextPanel({ children, editing, isReadOnly, problems }: TextPanelProps) {
  const id = useId();
  const { text, unreadable } = editing;
  const faults = unreadable === null ? problems.map((each) => each.text) : [unreadable];
  return (
    <div class="card field text-panel">
      <label for={id}>Definition as YAML</label>
      <textarea
        id={id}
        class="input yaml"
        rows={Math.min(
          30,
          Math.max(editing.kind === 'monitors' ? 12 : 5, text.split('\n').length + 1),
        )}
        readOnly={isReadOnly}
        autocapitalize="off"
        spellcheck={false}
        aria-invalid={faults.length > 0}
        aria-describedby={`${id}-faults`}
        value={text}
        onFocus={editing.prepareText}
        onInput={({ currentTarget }) => editing.type(currentTarget.value)}
      />
      <FieldErrors id={`${id}-faults`} texts={faults} />
      <p class="soft small">{children}</p>
    </div>
  );
}
