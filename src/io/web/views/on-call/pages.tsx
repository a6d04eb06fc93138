/** The button and the dialog that page somebody by hand. */

import { useState } from 'preact/hooks';
import { responderSummary } from '#base/lib/text/responder-summary.ts';
import type { PageList } from '#service/api/pages.ts';
import { withAuthor } from '../../components/account/author.tsx';
import { Button } from '../../components/button.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Help } from '../../components/help.tsx';
import { showMessage } from '../../components/messages.tsx';
import { Problem } from '../../components/notices.tsx';
import { submitWith } from '../../components/submit.ts';
import { useAction } from '../../components/use-action.ts';
import { resource } from '../../core/api.ts';
import { useData, usePolling } from '../../core/data.ts';
import { namesText } from '../../core/names.ts';
import { pastPoint } from '../../core/past.ts';
import { call } from '../../core/request.ts';
import { go, linkTo, route, setQuery } from '../../core/router.ts';
import { pageChoices } from './page-choices.ts';

interface PageButtonProps extends Pick<PageList, 'targets'> {
  /** The name that is chosen when the dialog opens. */
  readonly to?: string | undefined;
  readonly title?: string;
}

export function PageButton({ targets, title = 'Page', to }: PageButtonProps) {
  // The dialog is open while the URL has the parameter `to`, so that the palette can link to it.
  const { path, query } = route.value;
  const asked = pastPoint === null ? query.get('to') : null;
  const open = (): void =>
    go(linkTo(path, { ...Object.fromEntries(query), to: to ?? '' }), { replace: true });
  const close = (): void => setQuery({ to: null }, { replace: true });
  if (targets.length === 0) return null;
  return (
    <span class="changes">
      <Button kind="primary" icon="person" needs="silence" onClick={open}>
        {to === undefined ? 'Page somebody' : title}
      </Button>
      {asked !== null && <PageDialog targets={targets} to={asked} onClose={close} />}
    </span>
  );
}

interface PageDialogProps extends PageButtonProps {
  /** The incident to which the page adds a responder. The page begins with its title. */
  readonly incident?: { readonly address: string; readonly title: string };
  readonly onPaged?: () => void;
  readonly onClose: () => void;
}

export function PageDialog(props: PageDialogProps) {
  const { targets, to: first = '', onClose, onPaged } = props;
  // The incident's title changes when alerts join it, but a second press must send the same request.
  const [incident] = useState(props.incident);
  const [to, setTo] = useState(first);
  const [summary, setSummary] = useState('');
  // If the answer is lost and the user presses again, this id keeps the server from opening a second page.
  const [requestId] = useState(() => crypto.getRandomValues(new Uint32Array(4)).join('-'));
  const { isBusy, problem, run } = useAction();
  // The end of a shift causes no event, so the courses are polled too.
  const {
    problem: notLoaded,
    refresh,
    value,
  } = useData(resource('/pages', { query: { courses: true } }), ['config', 'overrides']);
  usePolling(refresh, true);
  const current = value?.targets ?? targets;
  const course = current.find(({ name }) => name === to)?.course;
  const page = async (author: string): Promise<void> => {
    const body = {
      to,
      summary: responderSummary(incident?.title ?? '', summary),
      author,
      incident: incident?.address,
      requestId,
    };
    const answer = await call('POST /pages', { body });
    const [warning] = answer.warnings ?? [];
    const { notifies = [to] } = answer.course ?? {};
    if (warning === undefined && notifies.length > 0) showMessage(`Paging ${namesText(notifies)}.`);
    else
      showMessage(`The page is open, but ${warning ?? 'it reaches nobody now'}.`, {
        isProblem: true,
      });
    onPaged?.();
    onClose();
  };
  return (
    <Dialog title={incident ? 'Add a responder' : 'Page somebody'} onClose={onClose}>
      <form
        class="travel"
        onSubmit={submitWith(() => withAuthor((author) => run(() => page(author))))}
      >
        <label class="field">
          <span>Whom</span>
          <select
            class="input"
            required
            autofocus={first === ''}
            value={to}
            onChange={(event) => setTo(event.currentTarget.value)}
          >
            <option value="">Choose…</option>
            {pageChoices(current).map(({ options, title }) => (
              <optgroup key={title} label={title}>
                {options.map(({ label, name }) => (
                  <option key={name} value={name}>
                    {label}
                  </option>
                ))}
              </optgroup>
            ))}
          </select>
        </label>
        <p role="status" class={course?.notifies.length === 0 ? 'ink-bad' : undefined}>
          {course?.text}
        </p>
        <label class="field">
          <span>{incident ? 'Request (optional)' : 'Message'}</span>
          <input
            class="input"
            required={!incident}
            autofocus={first !== ''}
            value={summary}
            onInput={(event) => setSummary(event.currentTarget.value)}
          />
        </label>
        {incident && (
          <p class="soft">
            The page begins with “<bdi>{incident.title}</bdi>”.
          </p>
        )}
        <Problem message={problem ?? notLoaded} />
        <div class="actions">
          <Help page="on-call-reference" section="paging-by-hand" />
          <Button kind="primary" type="submit" disabled={isBusy}>
            Page now
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
