/** The list of silences, with a tab for each state, a search field, and actions for several silences at once. */

import { useRef, useState } from 'preact/hooks';
import { authorText } from '#base/lib/text/author-text.ts';
import type { ListedSilence } from '#service/api/silences.ts';
import { Button, ButtonLink } from '../../components/button.tsx';
import { Icon } from '../../components/icon.tsx';
import { Empty, Problem, NotLoaded } from '../../components/notices.tsx';
import { Time } from '../../components/time/time.tsx';
import { useData } from '../../core/data.ts';
import { useKeys } from '../../core/keys.ts';
import { go, linkTo, setQuery } from '../../core/router.ts';
import { againLink, extend, searchText } from './actions.ts';
import { ExpireButton } from './expire.tsx';
import { alertsText, Matchers, StateMark } from './parts.tsx';

/** The number of rows shown at first. A button shows the rest. */
const SHOWN_MAX = 200;
const HOUR_MS = 3_600_000;

const TABS = [
  { name: 'active', title: 'Active' },
  { name: 'pending', title: 'Not begun' },
  { name: 'expired', title: 'Expired' },
  { name: 'idle', title: 'Match nothing' },
] as const;

type Tab = (typeof TABS)[number]['name'];

function isIn(tab: Tab, { matching, status }: ListedSilence): boolean {
  return tab === 'idle' ? matching === 0 : status.state === tab;
}

export function SilenceList({ query }: { readonly query: URLSearchParams }) {
  const { value, problem, refresh } = useData('/silences', ['silences', 'alerts']);
  const [selected, setSelected] = useState<ReadonlySet<string>>(new Set());
  const [isWhole, setWhole] = useState(false);
  const field = useRef<HTMLInputElement>(null);
  useKeys('Silences', [
    { keys: 'n', does: 'New silence', run: () => go(linkTo(['silences', 'new'])) },
    { keys: '/', does: 'Search', run: () => field.current?.focus() },
  ]);
  const tab = TABS.find(({ name }) => name === query.get('state'))?.name ?? 'active';
  const words = (query.get('q') ?? '').toLowerCase().split(/\s+/).filter(Boolean);
  if (value === null) return <NotLoaded title="Silences" problem={problem} />;

  const found = value.filter((silence) => {
    const text = searchText(silence);
    return words.every((word) => text.includes(word));
  });
  const rows = found.filter((silence) => isIn(tab, silence));
  const shown = isWhole ? rows : rows.slice(0, SHOWN_MAX);
  const chosen = rows.filter(({ id }) => selected.has(id));
  const select = (id: string, isOn: boolean): void => {
    const next = new Set(selected);
    if (isOn) next.add(id);
    else next.delete(id);
    setSelected(next);
  };
  const after = (): void => {
    setSelected(new Set());
    refresh();
  };
  return (
    <div class="page">
      <div class="bar">
        <h1>Silences</h1>
        <span class="end changes">
          <ButtonLink kind="primary" icon="plus" needs="silence" href={linkTo(['silences', 'new'])}>
            New silence
          </ButtonLink>
        </span>
      </div>
      <div class="bar">
        <div class="choice wraps silence-states" role="group" aria-label="State">
          {TABS.map(({ name, title }) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === tab}
              onClick={() => setQuery({ state: name === 'active' ? null : name })}
            >
              {title} <span class="count">{found.filter((each) => isIn(name, each)).length}</span>
            </button>
          ))}
        </div>
        <label class="search">
          <Icon name="search" />
          <span class="hidden-text">Search silences</span>
          <input
            ref={field}
            type="search"
            placeholder="Search reason, author, matcher"
            value={query.get('q') ?? ''}
            onInput={({ currentTarget }) => setQuery({ q: currentTarget.value }, { replace: true })}
          />
        </label>
      </div>
      <Problem message={problem} onRetry={refresh} />
      {chosen.length > 0 && <Bulk chosen={chosen} onDone={after} />}
      {rows.length === 0 && <NoSilence tab={tab} isSearched={words.length > 0} />}
      <ul class="silences">
        {shown.map((silence) => (
          <Row
            key={silence.id}
            silence={silence}
            isSelected={selected.has(silence.id)}
            onSelect={(isOn) => select(silence.id, isOn)}
            onChanged={refresh}
          />
        ))}
      </ul>
      {shown.length < rows.length && (
        <p class="empty">
          <Button onClick={() => setWhole(true)}>Show all {rows.length}</Button>
        </p>
      )}
    </div>
  );
}

function NoSilence({ tab, isSearched }: { readonly tab: Tab; readonly isSearched: boolean }) {
  if (isSearched) return <Empty title="Nothing found">No silence here has all these words.</Empty>;
  switch (tab) {
    case 'active':
      return <Empty title="Nothing is silenced" />;
    case 'pending':
      return <Empty title="No silence is planned" />;
    case 'expired':
      return <Empty title="No silence has expired in the last five days" />;
    case 'idle':
      return <Empty title="Each silence matches an alert" />;
  }
}

interface BulkProps {
  readonly chosen: readonly ListedSilence[];
  readonly onDone: () => void;
}

function Bulk({ chosen, onDone }: BulkProps) {
  const open = chosen.filter(({ status }) => status.state !== 'expired');
  return (
    <div class="bulk" role="group" aria-label="Selected silences">
      <strong>{chosen.length} selected</strong>
      {[1, 4, 24].map((hours) => (
        <Button
          key={hours}
          needs="silence"
          disabled={open.length === 0}
          onClick={() => void extend(open, hours * HOUR_MS).then(onDone)}
        >
          +{hours}h
        </Button>
      ))}
      <ExpireButton kind="danger" silences={open} onDone={onDone} />
      <span class="end">
        <Button kind="quiet" icon="cross" name="Select none" onClick={onDone} />
      </span>
    </div>
  );
}

interface RowProps {
  readonly silence: ListedSilence;
  readonly isSelected: boolean;
  readonly onSelect: (isOn: boolean) => void;
  readonly onChanged: () => void;
}

function Row({ silence, isSelected, onSelect, onChanged }: RowProps) {
  const { comment, createdBy, endsAt, id, matchers, startsAt, status, user } = silence;
  const title = comment === '' ? 'No reason given' : comment;
  return (
    <li class={isSelected ? 'silence selected' : 'silence'}>
      <input
        class="changes"
        type="checkbox"
        aria-label={`Select: ${title}`}
        checked={isSelected}
        onChange={({ currentTarget }) => onSelect(currentTarget.checked)}
      />
      <div class="what">
        <a href={linkTo(['silences', id])}>{title}</a>
        <Matchers matchers={matchers} />
        <p class="soft small">
          <StateMark {...silence} />
          <span>
            <bdi>{authorText(createdBy, user)}</bdi> · {ENDS[status.state]}{' '}
            <Time at={status.state === 'pending' ? startsAt : endsAt} />
          </span>
        </p>
      </div>
      <Figures silence={silence} />
      <div class="does changes">
        {status.state === 'expired' ? (
          <ButtonLink icon="refresh" needs="silence" href={againLink(silence)}>
            Again
          </ButtonLink>
        ) : (
          <>
            <Button needs="silence" onClick={() => void extend([silence], HOUR_MS).then(onChanged)}>
              +1h
            </Button>
            <ButtonLink
              icon="edit"
              name="Edit"
              needs="silence"
              href={linkTo(['silences', id, 'edit'])}
            />
            <ExpireButton kind="plain" silences={[silence]} onDone={onChanged} />
          </>
        )}
      </div>
    </li>
  );
}

const ENDS = { active: 'ends', pending: 'begins', expired: 'ended' } as const;

/** Renders how many alerts the silence matches now, and how many it has silenced so far. */
function Figures({ silence }: { readonly silence: ListedSilence }) {
  const { matching, status, withheld } = silence;
  return (
    <dl class="figures">
      {matching !== null && (
        <div>
          <dt>{status.state === 'pending' ? 'would match' : 'matches now'}</dt>
          <dd class={matching === 0 ? 'soft' : ''}>{alertsText(matching)}</dd>
        </div>
      )}
      {withheld !== null && (
        <div>
          <dt>silenced so far</dt>
          <dd class={withheld.alerts === 0 ? 'soft' : ''}>{alertsText(withheld.alerts)}</dd>
        </div>
      )}
    </dl>
  );
}
