/** Shows which alerts of the last day a subscription would have taken, and who would have been notified. */

import { createContext } from 'preact';
import { worded } from '#base/lib/text/form-messages.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { SubscriptionPreview } from '#service/api/routing.ts';
import { Button } from '../../../components/button.tsx';
import { Labels } from '../../../components/labels.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Time } from '../../../components/time/time.tsx';
import { counted } from '../../../core/counted.ts';
import { messageOf } from '../../../core/data.ts';
import { filterText } from '../../../core/filters.ts';
import { hasStatus } from '../../../core/request.ts';
import type { Editing, Subject } from '../editor/editing.ts';
import { previewSubscription } from '../editor/requests.ts';
import { useAnswer, type Answer } from '../editor/use-answer.ts';
import { editLink } from '../kinds.ts';
import { ServerWarnings } from '../warnings/warnings.tsx';
import { warningsIn, withoutCodes } from '../warnings/words.ts';
import { filtersIn, withFilters } from './subscription-draft.ts';
import { listOf } from './values.ts';
import './subscription.css';

const ENDLESS = 'all the time on purpose, so this subscription would notify without end.';
const DROPPED = 'are dropped on purpose, but this subscription would notify of them.';

const TIMEOUT_MS = 30_000;
const PAUSE_MS = 300;
/** The number of alerts that are listed. */
const LISTED_MAX = 6;

/** The latest preview. The field of the matchers offers its labels. */
export const PreviewContext = createContext<SubscriptionPreview | null>(null);

/**
 * Asks for the preview of the draft, if the draft is a subscription. Rows without a label are left out. With
 * `onlyFiring` the answer comes at once; without it, a busy cluster needs some seconds to read its log.
 */
export function useSubscriptionPreview(
  { base, definition, kind }: Editing,
  onlyFiring: boolean,
): Answer<SubscriptionPreview> {
  const filters = filtersIn(definition['matchers'])?.filter(({ name }) => name !== '');
  const draft = filters === undefined ? definition : withFilters(definition, filters);
  const subscription = { ...draft, name: base?.name };
  const key = kind === 'subscriptions' ? JSON.stringify({ subscription, onlyFiring }) : null;
  return useAnswer(key, PAUSE_MS, (signal) =>
    previewSubscription(subscription, signal, onlyFiring),
  );
}

interface PanelProps {
  readonly editing: Editing;
  /** The preview of the alerts that fire now. */
  readonly preview: Answer<SubscriptionPreview>;
}

export function PreviewPanel({ editing, preview }: PanelProps) {
  const lastDay = useSubscriptionPreview(editing, false);
  const { error, isBusy, value } = lastDay.isBusy ? preview : lastDay;
  const hasMatcher = filtersIn(editing.definition['matchers'])?.some(({ name }) => name !== '');
  return (
    <section class="card stack subscribed" aria-label="Preview" aria-busy={isBusy}>
      <h2>In the last 24 hours</h2>
      {hasStatus(error, 400) ? (
        <p class="notice tone-warn">{messageOf(error)}</p>
      ) : (
        <Problem message={error ? messageOf(error) : null} />
      )}
      {hasMatcher === false ? (
        <p class="soft">Choose a label to see which alerts would have matched.</p>
      ) : (
        <>
          {value !== null && (value.matching > 0 || !lastDay.isBusy) && <Found {...value} />}
          {lastDay.isBusy && <p class="soft">Reading the log for alerts that have ended…</p>}
        </>
      )}
    </section>
  );
}

function Found(preview: SubscriptionPreview) {
  const { alerts, firing, matching, ownRouted, paged, unknown, yielded } = preview;
  return (
    <>
      <p aria-live="polite">
        <strong>{matching === 0 ? 'No alert' : counted(matching, 'alert')}</strong> would have
        matched
        {firing > 0 &&
          `, and ${firing.toLocaleString('en')} still ${firing === 1 ? 'fires' : 'fire'}`}
        .
        {yielded === undefined
          ? matching === 0 && ' Check the spelling of the labels, unless the day was quiet.'
          : ` The subscription would have left ${counted(yielded, 'further alert')} to other subscriptions.`}
      </p>
      {paged.length > 0 && (
        <p>
          Notified first:{' '}
          {paged.map(({ alerts: count, name }, i) => (
            <span key={name}>
              {i > 0 && ', '}
              <strong>
                <bdi>{name}</bdi>
              </strong>{' '}
              <span class="soft">for {counted(count, 'alert')}</span>
            </span>
          ))}
        </p>
      )}
      <ul>
        {alerts
          .slice(0, LISTED_MAX)
          .map(({ fingerprint, firedAt, isMuted, labels, paged: names }) => (
            <li key={fingerprint}>
              <strong>
                <bdi>{labels['alertname'] ?? fingerprint}</bdi>
              </strong>
              <span class="soft small">
                <Time at={firedAt} />
                {isMuted && ' · muted by a time interval'}
                {names.length > 0 && (
                  <>
                    {' '}
                    · <bdi>{names.join(', ')}</bdi>
                  </>
                )}
              </span>
              <Labels labels={labels} without={['alertname']} />
            </li>
          ))}
      </ul>
      {matching > LISTED_MAX && (
        <p class="soft small">and {counted(matching - LISTED_MAX, 'more alert')}</p>
      )}
      {ownRouted.length > 0 && (
        <p class="notice tone-info">
          <span>
            The subscription does not take the alerts of <bdi>{ownRouted.join(', ')}</bdi>. These
            have their own choice under Notify, which replaces the routing tree and the
            subscriptions.
          </span>
        </p>
      )}
      {matching > 0 && (
        <p class="soft small">
          This preview uses today's schedules, and ignores silences and acknowledgements.
        </p>
      )}
      {unknown.length > 0 && <p class="soft small">Not known: {unknown.join('; ')}.</p>}
    </>
  );
}

/** Returns a function that adds the findings of the preview to the warnings that the user confirms before saving. */
export function reviewSubscription(stored: DefinitionItem | null): NonNullable<Subject['review']> {
  const ask = (definition: object) =>
    previewSubscription(
      { ...definition, name: stored?.name },
      AbortSignal.timeout(TIMEOUT_MS),
    ).catch(() => null);
  const unwanted = (preview: SubscriptionPreview | null): readonly string[] => [
    ...(preview?.alwaysFiring ?? []).map((name) => `the alert ${name} fires ${ENDLESS}`),
    ...(preview?.dropped ?? []).map(({ route }) => `alerts with ${route} ${DROPPED}`),
  ];
  return async (draft, warnings) => {
    const [before, after] = await Promise.all([stored && ask(stored.definition), ask(draft)]);
    const losses = after?.losses ?? [];
    return [
      ...losses,
      ...unwanted(after)
        .filter((text) => !unwanted(before).includes(text))
        .map((text) => worded(text, '', { path: 'matchers' })),
      // The losses say more exactly which alerts lose their policy.
      ...(losses.length === 0 ? warnings : withoutCodes(warnings, ['policy-lost'])),
    ];
  };
}

/** What the user must know before pressing Save. */
export function SubscriptionNotices({ editing, preview: { value } }: PanelProps) {
  if (value === null || editing.base?.owner === 'file') return null;
  const { alsoPaged, alwaysFiring, dropped, losses } = value;
  const exclude = (texts: readonly string[]): void =>
    editing.change((draft) => ({ ...draft, matchers: [...listOf(draft['matchers']), ...texts] }));
  const exclusions = dropped.flatMap(({ exclusion }) => exclusion ?? []);
  const [other] = alsoPaged;
  return (
    <>
      {losses.map((loss) => (
        <p key={loss} class="notice tone-warn">
          <span>
            <strong>If you save,</strong> <bdi>{loss}</bdi>.
          </span>
        </p>
      ))}
      {alwaysFiring.length > 0 && (
        <p class="notice tone-warn">
          <span>
            <bdi>{alwaysFiring.join(', ')}</bdi> {alwaysFiring.length === 1 ? 'fires' : 'fire'}{' '}
            {ENDLESS}
          </span>
          <Button
            onClick={() =>
              exclude(
                alwaysFiring.map((name) =>
                  filterText({ name: 'alertname', operator: '!=', value: name }),
                ),
              )
            }
          >
            Leave {alwaysFiring.length === 1 ? 'it' : 'them'} out
          </Button>
        </p>
      )}
      {dropped.length > 0 && (
        <p class="notice tone-warn">
          <span>
            Alerts with <bdi>{dropped.map(({ route }) => route).join(' or ')}</bdi> {DROPPED}
          </span>
          {exclusions.length > 0 && (
            <Button onClick={() => exclude(exclusions)}>Leave them out</Button>
          )}
        </p>
      )}
      {other !== undefined && (
        <p class="notice tone-info">
          <span>
            An alert with{' '}
            <bdi>
              {Object.entries(other.example)
                .map(([name, each]) => `${name}=${each}`)
                .join(', ')}
            </bdi>{' '}
            also goes to the policy <bdi>{other.policy}</bdi>
            {alsoPaged.length > 1 &&
              `, and other alerts go to ${counted(alsoPaged.length - 1, 'further policy', 'further policies')}`}
            . To use only one policy, narrow{' '}
            {other.subscription === null ? (
              'the route in the file'
            ) : (
              <a
                href={editLink('subscriptions', { name: other.subscription })}
                target="_blank"
                rel="noreferrer"
              >
                the subscription <bdi>{other.subscription}</bdi>
              </a>
            )}
            {other.subscription !== null && ', or make one of the two subscriptions a catch-all'}.
          </span>
        </p>
      )}
      {/* A user who cannot save gets no dry run, which would have these warnings. */}
      {editing.whyNoSaving !== null && <ServerWarnings warnings={warningsIn(value)} />}
    </>
  );
}
