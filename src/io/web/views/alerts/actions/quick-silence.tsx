/** The dialog in which one tap on a duration silences an alert, a group, a host, or all alerts with a name. */

import { useEffect, useMemo, useState } from 'preact/hooks';
import type { SilencePreview } from '#service/api/silences.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { Button } from '../../../components/button.tsx';
import { Dialog } from '../../../components/dialog.tsx';
import { Labels } from '../../../components/labels.tsx';
import { equalTo } from '../../../components/matchers/equal-to.ts';
import { showMessage } from '../../../components/messages.tsx';
import { Loading, Problem } from '../../../components/notices.tsx';
import { titleOf } from '../../../components/notifications/alert-title.ts';
import type { Scope as AlertScope } from '../../../components/notifications/selection.ts';
import { showError } from '../../../components/show-error.ts';
import { OtherTeams } from '../../../components/teams/other-teams.tsx';
import { useAction } from '../../../components/use-action.ts';
import { resource } from '../../../core/api.ts';
import { counted } from '../../../core/counted.ts';
import { messageOf } from '../../../core/data.ts';
import { filtersText, filterText, type Filter } from '../../../core/filters.ts';
import { call, read } from '../../../core/request.ts';
import { linkTo } from '../../../core/router.ts';
import { author } from '../../../core/settings.ts';
import { spanText } from '../../../core/time.ts';
import { sentence } from '../../definitions/editor/problems.ts';
import { commonLabels, type Row } from '../list/rows.ts';
import { withNewcomers } from './silence-link.ts';
import './quick-silence.css';
import { narrowMatchers } from './silence-matchers.ts';
import { scopesOf, withCount, type Scope } from './silence-scopes.ts';

type LabelSet = Readonly<Record<string, string>>;

const DURATIONS_MS = [0.5, 1, 2, 4, 8, 24].map((hours) => hours * 3_600_000);
const BY_NAME = 'You can group the alerts by name, and silence each group.';
const COMMENT = 'Silenced from the list of alerts';
/**
 * The author of a silence if the user gives no name. The API requires an author, but requiring one here would slow the
 * user down.
 */
const NOBODY = 'anonymous';

interface DurationsProps {
  readonly rows: readonly Row[];
  readonly onClose: () => void;
}

/** Shows the dialog once the server has said which alerts the group or the incident has now. */
export function QuickSilence({
  rows,
  scope,
  onClose,
}: DurationsProps & { readonly scope?: AlertScope | undefined }) {
  const [all, setAll] = useState(scope === undefined ? rows : null);
  useEffect(() => {
    withNewcomers(rows, scope).then(setAll, (error: unknown) => {
      showError(error);
      onClose();
    });
  }, []);
  if (all !== null) return <Durations rows={all} onClose={onClose} />;
  return (
    <Dialog title="Silence" onClose={onClose}>
      <Loading />
    </Dialog>
  );
}

function Durations({ rows, onClose }: DurationsProps) {
  const labels = useMemo(() => commonLabels(rows), [rows]);
  const isGroup = rows.length > 1;
  const [cover, setCover] = useState<Cover | null>(null);
  useEffect(() => {
    if (isGroup)
      coverOf(rows).then(setCover, (error: unknown) =>
        fail(`${sentence(messageOf(error))} ${BY_NAME}`),
      );
  }, [rows]);
  const [scopes, setScopes] = useState(() => scopesOf(labels));
  // Without the counts, the user can still choose a scope.
  useEffect(() => void Promise.all(scopes.map(withCount)).then(setScopes, () => undefined), []);
  const [chosen, setChosen] = useState(-1);
  const scope = scopes[chosen];
  const chosenFilters = scope === undefined ? cover?.filters : [scope.filter];
  const isReady = scope !== undefined || !isGroup || cover !== null;
  const [typed, setTyped] = useState('');
  const { isBusy: isSending, fail, problem, run } = useAction();
  const known = knownAuthor();
  const silence = async (ms: number): Promise<void> => {
    const filters = chosenFilters ?? (await onlyFor(labels));
    const answer = await call('POST /api/v2/silences', {
      body: {
        matchers: filters.map(({ name, operator, value }) => ({
          name,
          value,
          isRegex: operator === '=~',
        })),
        // An empty start means now on the server's clock.
        startsAt: '',
        endsAt: new Date(Date.now() + ms).toISOString(),
        createdBy: known || typed.trim() || NOBODY,
        comment: COMMENT,
      },
    });
    if (known === '') author.value = typed.trim();
    onClose();
    const subject = isGroup
      ? `${rows.length + (cover?.others ?? 0)} alerts are`
      : `${titleOf(labels, rows[0]?.alert.annotations)} is`;
    const wider = scope && `${scope.title} ${scope.filter.name === 'alertname' ? 'are' : 'is'}`;
    showMessage(`${wider ?? subject} silenced for ${spanText(ms)}.`, {
      undo: () => void undo(answer.silenceID),
    });
  };
  const others = cover?.others ? ` and ${counted(cover.others, 'other')}` : '';
  const group = `These ${rows.length} alerts${others}`;
  const what = scope?.title ?? (isGroup ? group : 'This alert');
  return (
    <Dialog
      title={`Silence ${what.replace(/^./, (first) => first.toLowerCase())}`}
      onClose={onClose}
    >
      <div class="quick-silence">
        {scopes.length > 0 && (
          <div class="scopes" role="radiogroup" aria-label="What to silence">
            {[{ title: isGroup ? group : 'Only this alert' }, ...scopes].map(
              ({ count, title }: Pick<Scope, 'count' | 'title'>, i) => (
                <label key={title}>
                  <input
                    type="radio"
                    name="scope"
                    checked={chosen === i - 1}
                    onChange={() => setChosen(i - 1)}
                  />
                  <bdi>{title}</bdi>{' '}
                  {count !== undefined && <span class="soft">{count} firing</span>}
                </label>
              ),
            )}
          </div>
        )}
        {scope === undefined && cover !== null && cover.others > 0 && <OtherAlerts {...cover} />}
        <div class="field">
          <span>For how long</span>
          <div class="durations">
            {DURATIONS_MS.map((ms) => (
              <Button
                key={ms}
                disabled={isSending || !isReady}
                onClick={() => run(() => silence(ms))}
              >
                {spanText(ms)}
              </Button>
            ))}
          </div>
        </div>
        <Problem message={problem} />
        {scope !== undefined ? (
          <>
            <Matchers filters={[scope.filter]} />
            <p>New alerts that match are silenced too.</p>
            <OtherTeams teams={scope.teams} />
          </>
        ) : isGroup ? (
          cover && <Covered {...cover} />
        ) : (
          <Labels labels={labels} />
        )}
        {known === '' ? (
          <label class="field">
            <span>Your name (optional, remembered)</span>
            <input
              class="input"
              autocomplete="username"
              placeholder={NOBODY}
              value={typed}
              onInput={({ currentTarget }) => setTyped(currentTarget.value)}
            />
          </label>
        ) : (
          <p class="soft">
            Author: <bdi>{known}</bdi>
          </p>
        )}
        <a
          href={linkTo(['silences', 'new'], {
            filter: filtersText(chosenFilters ?? narrowMatchers(rows.map(({ alert }) => alert))),
          })}
        >
          Full form: reason, times, other alerts
        </a>
      </div>
    </Dialog>
  );
}

/** The matchers of a group's silence, and the firing alerts outside the group that they also select. */
interface Cover extends Pick<SilencePreview, 'teams'> {
  readonly filters: readonly Filter[];
  readonly others: number;
  readonly otherNames: readonly string[];
}

/** Returns the narrowest matchers for these alerts. To cover the next host too, the user chooses all alerts with the name. */
async function coverOf(rows: readonly Row[]): Promise<Cover> {
  const firing = new Set(rows.flatMap(({ alert, pending }) => (pending ? [] : alert.fingerprint)));
  const filters = narrowMatchers(rows.map(({ alert }) => alert));
  const path = resource('/silences/preview', { query: { filter: filters.map(filterText) } });
  const { alerts, matching, problem, teams } = await read(path);
  if (problem !== null) throw new Error('No label selects all these alerts.');
  const outside = alerts.filter(({ fingerprint }) => !firing.has(fingerprint));
  return {
    filters,
    teams,
    others: Math.max(outside.length, matching - firing.size),
    otherNames: [...new Set(outside.flatMap(({ labels }) => labels['alertname'] ?? []))],
  };
}

const NAMED_MAX = 3;

function OtherAlerts({ otherNames, others }: Cover) {
  const names = otherNames.slice(0, NAMED_MAX).join(', ');
  return (
    <p>
      <strong class="ink-warn">
        This also silences {counted(others, 'other firing alert')}
        {names !== '' && (
          <bdi>
            {' '}
            ({names}
            {otherNames.length > NAMED_MAX && ', …'})
          </bdi>
        )}
        .
      </strong>
    </p>
  );
}

function Covered({ filters, others, teams }: Cover) {
  return (
    <>
      <Matchers filters={filters} />
      <p>
        {others === 0 && 'No other firing alert matches. '}New alerts that match are silenced too.
      </p>
      <OtherTeams teams={teams} />
    </>
  );
}

/** The most characters of a matcher that the dialog shows. A longer list of values would hide the other matchers. */
const SHOWN_MAX = 100;

function Matchers({ filters }: Pick<Cover, 'filters'>) {
  return (
    <span class="labels">
      {filters.map(({ name, operator, value }) => (
        <span key={name} class="label">
          <span class="name">{name + operator}</span>
          <bdi>{value.length > SHOWN_MAX ? `${value.slice(0, SHOWN_MAX)}…` : value}</bdi>
        </span>
      ))}
    </span>
  );
}

/**
 * Returns matchers that select only this alert. Its labels alone would also match firing alerts that have additional
 * labels, so the matchers require those additional labels to be empty.
 */
async function onlyFor(labels: LabelSet): Promise<readonly Filter[]> {
  const path = resource('/silences/preview', {
    query: { filter: equalTo(labels).map(filterText) },
  });
  // The preview fails if very long labels do not fit into a URL. The alert can still be silenced without it.
  const preview = await read(path).catch(() => null);
  const names = preview?.alerts.flatMap((alert) => Object.keys(alert.labels)) ?? [];
  return equalTo({ ...Object.fromEntries(names.map((name) => [name, ''])), ...labels });
}

async function undo(id: string): Promise<void> {
  try {
    await call('DELETE /api/v2/silence/{id}', { id });
    showMessage('The silence is expired.');
  } catch (error) {
    showError(error);
  }
}
