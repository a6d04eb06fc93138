/** Shows the server's warnings: as notes in a form, as a question before saving, or in a dialog after saving. */

import { render } from 'preact';
import type { FormField } from '#service/api/forms.ts';
import type { FormMessage, Warning } from '#service/api/problems.ts';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { Note } from '../../../components/signs.tsx';
import { inPageZone } from '../../../core/time.ts';
import { distinct, warningOf } from './words.ts';

interface WarningsProps {
  readonly warnings: readonly Warning[];
  /** The form that has the titles of the fields. */
  readonly form?: FormField | undefined;
}

export function ServerWarnings({ form, warnings }: WarningsProps) {
  return (
    <>
      {distinct(warnings).map((parts) => {
        const { text, title } = warningOf(parts, form);
        return (
          <Note key={parts.detail} tone="warn">
            {title !== '' && <strong>{title}: </strong>}
            <bdi>{inPageZone(text)}</bdi>
          </Note>
        );
      })}
    </>
  );
}

/** Opens a dialog, which also closes when the address changes. Resolves to whether the user has pressed "Save anyway". */
function openDialog(title: string, props: WarningsProps, isQuestion: boolean): Promise<boolean> {
  // The dialog has its own root, because a change can remove the form that has made the change.
  const root = document.body.appendChild(document.createElement('div'));
  return new Promise((resolve) => {
    const close = (isConfirmed: boolean): void => {
      removeEventListener('hashchange', cancel);
      render(null, root);
      root.remove();
      resolve(isConfirmed);
    };
    const cancel = (): void => close(false);
    addEventListener('hashchange', cancel);
    // The second click of a double click on Save must neither answer nor close the dialog.
    root.addEventListener('click', (event) => event.detail > 1 && event.stopPropagation(), true);
    render(
      <Dialog title={title} onClose={cancel}>
        <div class="travel">
          <ServerWarnings {...props} />
        </div>
        <div class="actions">
          <Button onClick={cancel}>{isQuestion ? 'Keep editing' : 'OK'}</Button>
          {isQuestion && (
            <Button kind="primary" onClick={() => close(true)}>
              Save anyway
            </Button>
          )}
        </div>
      </Dialog>,
      root,
    );
  });
}

/** Resolves to true if there is no warning, or if the user wants to save in spite of the warnings. */
export async function confirmWarnings(props: WarningsProps): Promise<boolean> {
  return props.warnings.length === 0 || openDialog('Before you save', props, true);
}

/** Shows the warnings about a finished change that are not among the warnings that the user has `seen` before it. */
export async function showLateWarnings(
  title: string,
  { form, warnings }: WarningsProps,
  seen: readonly Warning[] = [],
): Promise<void> {
  const withoutTimes = ({ detail }: FormMessage): string =>
    detail.replaceAll(/\d\d:\d\d(?::\d\d)?/g, '');
  const known = new Set(distinct(seen).map(withoutTimes));
  const late = distinct(warnings).filter((each) => !known.has(withoutTimes(each)));
  if (late.length > 0) await openDialog(title, { form, warnings: late }, false);
}
