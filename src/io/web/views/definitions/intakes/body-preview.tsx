/** The panel beside the form of an intake. It shows a body, and the alerts that the draft would make of that body. */

import { useId, useState } from 'preact/hooks';
import { worded } from '#base/lib/text/form-messages.ts';
import type { IntakePreview, LastBodyAnswer } from '#service/api/intakes.ts';
import { Button } from '../../../components/button.tsx';
import { Fact } from '../../../components/fact.tsx';
import { Labels } from '../../../components/labels.tsx';
import { Mark } from '../../../components/mark.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Time } from '../../../components/time/time.tsx';
import { access } from '../../../core/access.ts';
import { resource } from '../../../core/api.ts';
import { counted } from '../../../core/counted.ts';
import { messageOf, useData, usePolling } from '../../../core/data.ts';
import { pastPoint } from '../../../core/past.ts';
import { call } from '../../../core/request.ts';
import type { Editing } from '../editor/editing.ts';
import type { KeyProblem } from '../editor/problems.ts';
import { problemsOfRefusal } from '../editor/requests.ts';
import './intakes.css';
import { useAnswer } from '../editor/use-answer.ts';
import { randomKey } from '../forms/values.ts';
import { indentedJson } from './indented-json.ts';
import type { Tool } from './tools.ts';
import { FORMAT_NAMES } from './words.ts';

type Route = NonNullable<LastBodyAnswer['last']>['route'];

const ROUTES: Readonly<Record<Route, string>> = {
  webhook: 'the webhook URL',
  opsgenie: 'the URL for Opsgenie',
  pagerduty: 'the URL for PagerDuty',
};

const TYPING_PAUSE_MS = 250;

type BodyPreview = ReturnType<typeof useBodyPreview>;

/** Keeps the preview up to date while the user types. It does nothing in the editor of another kind. */
export function useBodyPreview({ base, definition, kind, name }: Editing, tool: Tool | undefined) {
  const isAdmin = access.value?.scopes.includes('admin') === true;
  const isOn = kind === 'intakes' && isAdmin && pastPoint === null;
  const intake = { name: /^[\w-]+$/.test(name) ? name : 'draft' };
  const path = resource('/intakes/{name}/last-body', intake);
  const received = useData(isOn && base !== null ? path : null, ['alerts']);
  usePolling(received.refresh);
  const last = received.value?.last ?? null;
  /** What the user has entered in place of the last body. A new event then no longer replaces it. */
  const [own, setOwn] = useState<{ readonly text: string; readonly route: Route } | null>(null);
  const { route, text } = own ?? {
    text: indentedJson(last?.text ?? tool?.sample ?? ''),
    route: last?.route ?? 'webhook',
  };
  // Only these keys decide what a body gives. A mistake in another field of the form must not hide the preview.
  const { labels, mapping, severity } = definition;
  const isCut = own === null && last?.truncated === true;
  const asked = [path, labels, mapping, severity, route, text];
  const answer = useAnswer(
    isOn && text.trim() !== '' && !isCut ? JSON.stringify(asked) : null,
    TYPING_PAUSE_MS,
    (signal) => {
      const draft = { key: randomKey(), labels, mapping, severity };
      // The server refuses a draft under a name that the file owns, and the form cannot change such an intake.
      const body = { body: text, route, ...(base?.owner !== 'file' && { definition: draft }) };
      return call('POST /intakes/{name}/preview', { ...intake, body, signal });
    },
  );
  const invalid = problemsOfRefusal(answer.error);
  const failed = (answer.value?.failures ?? []).map(({ message, template }) => {
    const problem = worded(`fails with this body, and counts as empty (${message})`, '', {
      path: template,
    });
    return { key: template, text: problem.detail, parts: problem };
  });
  /** The templates that cannot be read, or that fail with this body. The form shows each problem at its field. */
  const problems: readonly KeyProblem[] = [...invalid, ...failed].filter(({ key }) => key !== '');
  return { answer, isAdmin, isCut, last, own, problems, received, route, setOwn, text };
}

export function BodyPanel({ preview }: { readonly preview: BodyPreview }) {
  const { answer, isAdmin, isCut, last, own, problems, received, route, setOwn, text } = preview;
  const id = useId();
  if (!isAdmin) {
    return (
      <p class="card soft">
        Only an admin sees the last body that came, and the alert that it would give, because a body
        may hold secrets.
      </p>
    );
  }
  return (
    <section class="card stack body-preview" aria-label="Preview">
      <div class="field">
        <label for={id}>{own === null && last !== null ? 'Last body' : 'Sample body'}</label>
        <textarea
          id={id}
          class="input yaml"
          rows={Math.max(4, Math.min(14, text.split('\n').length))}
          placeholder="Paste the JSON that the tool sends"
          autocapitalize="off"
          spellcheck={false}
          value={text}
          onInput={({ currentTarget }) => setOwn({ route, text: currentTarget.value })}
        />
        <p class="soft small">
          {own !== null ? (
            'Nothing is sent to anybody, and the sample is not saved.'
          ) : last !== null ? (
            <>
              It came <Time at={last.at} />.{' '}
              {isCut
                ? 'Only its beginning was kept, so paste a shorter sample.'
                : 'You can change it, or paste another body.'}
            </>
          ) : received.value !== null ? (
            `No body has reached the member ${received.value.member} since it started. The next body appears here.`
          ) : (
            'Once the intake is saved, this form shows the last body that came.'
          )}
        </p>
      </div>
      <div class="sent-to">
        <label>
          <span class="soft">Sent to</span>
          <select
            class="input"
            value={route}
            onChange={({ currentTarget }) => setOwn({ text, route: currentTarget.value as Route })}
          >
            {Object.entries(ROUTES).map(([value, title]) => (
              <option key={value} value={value}>
                {title}
              </option>
            ))}
          </select>
        </label>
        {own !== null && last !== null && (
          <Button onClick={() => setOwn(null)}>Show the last body</Button>
        )}
      </div>
      <Problem message={received.problem} />
      <div class="stack" aria-live="polite" aria-busy={answer.isBusy}>
        {answer.value !== null ? (
          <Outcome {...answer.value} />
        ) : problems.length > 0 ? (
          <p class="soft">The preview returns when you have corrected the marked field.</p>
        ) : (
          <Problem message={answer.error ? messageOf(answer.error) : null} />
        )}
      </div>
    </section>
  );
}

/** The most alerts of one body that the panel shows. The first few are enough to judge the templates. */
const SHOWN_MAX = 3;

function Outcome({ eventCount, events, format, refusal }: IntakePreview) {
  if (refusal !== null) return <Problem message={`This body would be refused: ${refusal}`} />;
  const shown = events.slice(0, SHOWN_MAX);
  return (
    <>
      {shown.map((event, i) => (
        <Event key={i} {...event} />
      ))}
      <p class="soft small">
        {eventCount === 0 && 'This body would open and close no alert. '}
        {eventCount > shown.length && `The body has ${counted(eventCount, 'event')} in all. `}
        It is read as {FORMAT_NAMES[format]}.
      </p>
    </>
  );
}

function Event({ action, annotations, hasNewId, id, labels }: IntakePreview['events'][number]) {
  const texts = ['summary', 'description', 'url'].filter((name) => annotations[name]);
  return (
    <div class="previewed">
      {action === 'trigger' ? (
        <Mark tone="bad" icon="firing">
          opens an alert
        </Mark>
      ) : (
        <Mark tone="good" icon="check">
          {`${action}s the alert with this ID`}
        </Mark>
      )}
      <dl class="facts">
        <Fact name="ID">
          {hasNewId ? (
            <strong>
              None, so each such body opens another alert, and the tool cannot close it.
            </strong>
          ) : (
            <bdi>{id}</bdi>
          )}
        </Fact>
        {texts.map((name) => (
          <Fact key={name} name={name}>
            <bdi>{annotations[name]}</bdi>
          </Fact>
        ))}
        {action === 'trigger' && (
          <Fact name="labels">
            <Labels labels={labels} without={['intake_id']} />
          </Fact>
        )}
      </dl>
    </div>
  );
}
