/** The question "Why was somebody not paged?" of an open alert. The answer is read from the journal, on demand. */

import { useState } from 'preact/hooks';
import type { ExplainedAlert } from '#service/api/notifications.ts';
import type { RoutingAnswer } from '#service/api/routing.ts';
import { Problem } from '../../../components/notices.tsx';
import { OptionGroup } from '../../../components/options.tsx';
import { resource } from '../../../core/api.ts';
import { useData } from '../../../core/data.ts';
import { pastPoint } from '../../../core/past.ts';
import { recipientsOf } from '../../../core/recipients.ts';
import { inPageZone } from '../../../core/time.ts';
import { whyNotSentences } from './why-not-text.ts';

interface WhyNotProps {
  readonly fingerprint: string;
  /** When the alert began, in epoch milliseconds of the wall clock. */
  readonly since: number;
  readonly groups: ExplainedAlert['groups'];
}

export function WhyNot(props: WhyNotProps) {
  const [name, setName] = useState('');
  const { problem, value: routing } = useData('/routing', ['config', 'overrides']);
  const options = (label: string, isPerson: boolean) => {
    const some = routing?.recipients.filter((each) => each.isPerson === isPerson) ?? [];
    return <OptionGroup label={label} names={some.map((each) => each.name).sort()} />;
  };
  return (
    <div class="why-not">
      <h4>Why was somebody not paged?</h4>
      <select
        class="input"
        aria-label="Person or receiver"
        value={name}
        onChange={(event) => setName(event.currentTarget.value)}
      >
        <option value="">Choose a person or receiver</option>
        {options('People', true)}
        {options('Receivers', false)}
      </select>
      <Problem message={problem} />
      <div role="status">
        {routing !== null && name !== '' && (
          <Answer key={name} {...props} name={name} routing={routing} />
        )}
      </div>
    </div>
  );
}

interface AnswerProps extends WhyNotProps {
  readonly name: string;
  readonly routing: RoutingAnswer;
}

function Answer({ fingerprint, groups, name, routing, since }: AnswerProps) {
  const { problem, refresh, value } = useData(
    resource('/history/explain', {
      query: {
        alert: fingerprint,
        'why-not': name,
        quick: 'true',
        // Without a start, a page for an earlier occurrence of the alert would count.
        ...(Number.isFinite(since) && { from: new Date(since).toISOString() }),
        ...(pastPoint !== null && { to: pastPoint }),
      },
    }),
  );
  if (problem !== null) return <Problem message={problem} onRetry={refresh} />;
  if (value === null) return <p class="soft">Reading the history…</p>;
  const [story] = value.stories;
  if (!story?.whyNot) return <p>Nothing is recorded about this alert.</p>;
  const policies = routing.escalations.filter((each) =>
    groups.some(({ policy }) => policy === each.name),
  );
  const isPerson = recipientsOf(routing).get(name)?.isPerson === true;
  return (
    <>
      {whyNotSentences(story.whyNot, story.receivers, policies, isPerson).map((sentence, index) => (
        <p key={sentence} class={index === 0 ? undefined : 'soft'}>
          {inPageZone(sentence)}
        </p>
      ))}
    </>
  );
}
