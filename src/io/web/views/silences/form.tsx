/**
 * The form for creating or editing a silence, with its matchers, duration and reason. It also previews the matching
 * alerts.
 */

import { useState } from 'preact/hooks';
import { knownAuthor } from '../../components/account/author.tsx';
import { Button, ButtonLink } from '../../components/button.tsx';
import { Help } from '../../components/help.tsx';
import { showMessage } from '../../components/messages.tsx';
import { Loading, Problem } from '../../components/notices.tsx';
import { submitWith } from '../../components/submit.ts';
import { useAction } from '../../components/use-action.ts';
import { resource } from '../../core/api.ts';
import { useData } from '../../core/data.ts';
import { filterText, filtersOf, type Filter } from '../../core/filters.ts';
import { go, linkTo } from '../../core/router.ts';
import { author } from '../../core/settings.ts';
import { useDebounced } from '../../core/use-debounced.ts';
import { filterOf, matcherOf, store } from './actions.ts';
import { MatcherFields } from './matcher-fields.tsx';
import { alertsText } from './parts.tsx';
import { Preview } from './preview.tsx';
import { endOf, SpanFields, type Span } from './span-fields.tsx';

interface Draft {
  readonly id?: string;
  readonly filters: readonly Filter[];
  readonly span: Span;
  readonly createdBy: string;
  readonly comment: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

const HOUR_MS = 3_600_000;
const EMPTY: Filter = { name: '', operator: '=', value: '' };

/**
 * The form for a new silence. It is prefilled from the URL's query, which is how Alertmanager's links to a new silence
 * work.
 */
export function NewSilence({ query }: { readonly query: URLSearchParams }) {
  const read = filtersOf(query);
  const filters = read.ok && read.filters.length > 0 ? read.filters : [EMPTY];
  const draft: Draft = {
    filters,
    span: { startsAt: null, ms: 2 * HOUR_MS },
    createdBy: query.get('createdBy') ?? knownAuthor(),
    comment: query.get('comment') ?? '',
  };
  return (
    <>
      {!read.ok && <Problem message={read.message} />}
      <Form key={query.toString()} title="New silence" draft={draft} />
    </>
  );
}

export function EditSilence({ id }: { readonly id: string }) {
  const path = resource('/api/v2/silence/{id}', { id });
  const { value, problem } = useData(path);
  if (value === null) return problem === null ? <Loading /> : <Problem message={problem} />;
  const { annotations, comment, createdBy, endsAt, matchers, startsAt } = value;
  const draft: Draft = {
    id,
    filters: matchers.map(filterOf),
    span: { startsAt: Date.parse(startsAt), endsAt: Date.parse(endsAt) },
    createdBy,
    comment,
    ...(annotations === undefined ? {} : { annotations }),
  };
  return <Form title="Edit silence" draft={draft} />;
}

interface FormProps {
  readonly title: string;
  readonly draft: Draft;
}

function Form({ title, draft }: FormProps) {
  const [{ comment, createdBy, filters, span }, setDraft] = useState(draft);
  const { isBusy: isSending, problem, run } = useAction();
  const change = (changes: Partial<Draft>): void => {
    setDraft((before) => ({ ...before, ...changes }));
  };
  const named = filters.filter(({ name }) => name !== '');
  const texts = named.map(filterText);
  const wanted =
    texts.length === 0 ? null : resource('/silences/preview', { query: { filter: texts } });
  const asked = useDebounced(wanted);
  const preview = useData(asked, ['alerts', 'silences']);
  // The button must not name the count of the matchers from before the last edit.
  const isCurrent =
    asked !== null && asked === wanted && !preview.isOld && preview.problem === null;
  const matching = isCurrent ? (preview.value?.matching ?? null) : null;

  const submit = async (): Promise<void> => {
    const now = Date.now();
    const id = await store({
      ...(draft.id === undefined ? {} : { id: draft.id }),
      ...(draft.annotations === undefined ? {} : { annotations: draft.annotations }),
      matchers: named.map(matcherOf),
      // An empty start means now on the server's clock.
      startsAt: span.startsAt === null ? '' : new Date(span.startsAt).toISOString(),
      endsAt: new Date(endOf(span, now)).toISOString(),
      createdBy,
      comment,
    });
    if (draft.id === undefined) author.value = createdBy;
    const state = (span.startsAt ?? now) > now ? 'planned' : 'in force';
    showMessage(`The silence is ${draft.id === undefined ? state : 'changed'}.`);
    go(linkTo(['silences', id]), { replace: true });
  };
  return (
    <form class="page silence-form" onSubmit={submitWith(() => run(submit))}>
      <div class="bar">
        <h1>{title}</h1>
        <span class="end">
          <Help page="silences" section="create-a-silence" />
        </span>
      </div>
      <div class="halves">
        <div class="fields">
          <MatcherFields
            filters={filters}
            onChange={(next) => change({ filters: next.length === 0 ? [EMPTY] : next })}
            preview={preview.value}
          />
          <SpanFields span={span} onChange={(next) => change({ span: next })} />
          <label class="field">
            <span>Reason</span>
            <textarea
              class="input"
              rows={2}
              required
              placeholder="Why these alerts can wait, with a ticket if there is one"
              value={comment}
              onInput={({ currentTarget }) => change({ comment: currentTarget.value })}
            />
          </label>
          <label class="field">
            <span>Author</span>
            <input
              class="input"
              required
              autocomplete="username"
              placeholder="Your name"
              value={createdBy}
              onInput={({ currentTarget }) => change({ createdBy: currentTarget.value })}
            />
          </label>
          <Problem message={problem} />
          <div class="bar">
            <Button
              type="submit"
              kind="primary"
              icon="silences"
              needs="silence"
              disabled={isSending}
            >
              {submitText(draft.id !== undefined, matching)}
            </Button>
            <ButtonLink
              kind="quiet"
              href={linkTo(draft.id === undefined ? ['silences'] : ['silences', draft.id])}
            >
              Cancel
            </ButtonLink>
          </div>
        </div>
        <Preview data={preview} isAsked={asked !== null} filters={named} />
      </div>
    </form>
  );
}

function submitText(isEdit: boolean, matching: number | null): string {
  if (isEdit) return 'Save';
  return matching === null || matching === 0 ? 'Create silence' : `Silence ${alertsText(matching)}`;
}
