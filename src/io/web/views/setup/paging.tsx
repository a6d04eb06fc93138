/** Lets the user choose which alerts page, and saves the choice as a subscription. */

import { useState } from 'preact/hooks';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { Warning } from '#service/api/problems.ts';
import { Button } from '../../components/button.tsx';
import { Problem } from '../../components/notices.tsx';
import { Note, Sign } from '../../components/signs.tsx';
import { useAction } from '../../components/use-action.ts';
import { ServerWarnings } from '../definitions/warnings/warnings.tsx';
import { isChatPolicy } from '../on-call/team/chat-definitions.ts';
import { saveWarningsChoice, WarningsChoice } from '../on-call/team/warnings-choice.tsx';
import {
  CHOICES,
  matcherLists,
  pagingText,
  saveChoice,
  storedChoice,
  storedExclusions,
  type Choice,
} from './choices.ts';
import type { Cluster } from './cluster.ts';
import { AlreadyNotified, useDrops, useRouting } from './file-routes.tsx';
import { FiringNow } from './firing-now.tsx';
import { subscriptionDraft, useTakeOver } from './new-team/take-over.tsx';
import { matchersOf } from './own.ts';
import { formLink } from './parts.tsx';
import { useSelector } from './selector-fields.tsx';

export function Paging({
  cluster,
  policy,
}: {
  readonly cluster: Cluster;
  readonly policy: DefinitionItem;
}) {
  const { subscription } = cluster;
  const stored = storedChoice(cluster);
  const [picked, pick] = useState<Choice | null>(null);
  // The server warns, for example, if a route of the file already pages the same policy.
  const [warnings, setWarnings] = useState<readonly Warning[]>([]);
  const choice = picked ?? stored ?? CHOICES[0];
  const isEditable = subscription === undefined || (subscription.owner === 'api' && !!stored);
  const { isBusy, problem, run } = useAction();
  const routing = useRouting();
  const selector = useSelector(cluster);
  const bases = isEditable
    ? matcherLists(choice).map((list) => [...selector.matchers, ...list])
    : [matchersOf(subscription)];
  // Without a subscription for its warnings, a further team would leave them to the first team.
  const offered = new Set([
    ...(cluster.run === 'team' ? [CHOICES[0]] : CHOICES),
    stored ?? CHOICES[0],
  ]);
  const { drops, problem: dropsProblem } = useDrops(bases, routing);
  const dropped = [...new Set(drops?.exclusions.flat())];
  const kept = storedExclusions(cluster);
  const lacksExclusion = drops?.exclusions.some((list, i) =>
    list.some((each) => kept[i]?.includes(each) !== true),
  );
  // Null until the user decides. A saved choice then stays as it is, and any other choice gets the exclusions.
  const [wantsExclusions, setWantsExclusions] = useState<boolean | null>(null);
  const isExcluding = wantsExclusions ?? (choice !== stored || lacksExclusion !== true);
  const exclusions = bases.map((_, i) => [
    ...(kept[i] ?? []).filter((each) => wantsExclusions !== false || !dropped.includes(each)),
    ...((isExcluding && drops?.exclusions[i]) || []),
  ]);
  const lists = bases.map((base, i) => [...new Set([...base, ...(exclusions[i] ?? [])])]);
  const isSame = exclusions.every((list, i) => new Set(list).size === new Set(kept[i]).size);
  const wasChatOnly = isChatPolicy(cluster.quietPolicy, cluster.receivers);
  const [wantsChatOnly, setWantsChatOnly] = useState<boolean | null>(null);
  const isChatOnly = (choice.warnings && wantsChatOnly) ?? wasChatOnly;
  const areMatchersSaved =
    subscription !== undefined &&
    (!isEditable || (choice === stored && isSame && selector.isSaved));
  const isSaved = areMatchersSaved && isChatOnly === wasChatOnly;
  const save = async (): Promise<void> => {
    await saveWarningsChoice(isChatOnly, cluster);
    if (!areMatchersSaved) setWarnings(await saveChoice(lists, policy, cluster));
  };
  const isReady = !isSaved && drops !== null && selector.isComplete;
  const isMoving = isReady && !areMatchersSaved;
  const takeOver = useTakeOver(cluster, isMoving ? lists : null, selector.otherTeams);
  const draft = subscriptionDraft(subscription, lists[0], policy.name);
  return (
    <fieldset class="flow">
      <legend>
        <h3>Which alerts page?</h3>
      </legend>
      {!isSaved &&
        cluster.run === 'first' &&
        cluster.policies.some((each) => each !== policy && each !== cluster.quietPolicy) && (
          <p class="soft">
            They will page the policy <bdi>{policy.name}</bdi>.
          </p>
        )}
      {isEditable && selector.fields}
      {!isSaved && offered.size === 1 && (
        <p>
          {choice.title}. {choice.text}
        </p>
      )}
      {isEditable && offered.size > 1 && (
        <div class="options">
          {[...offered].map((each) => (
            <label key={each.title}>
              <input
                type="radio"
                name="paging"
                checked={each === choice}
                onChange={() => pick(each)}
              />
              <strong>{each.title}</strong>
              {each === choice && <span class="soft">{each.text}</span>}
            </label>
          ))}
        </div>
      )}
      {isEditable && choice.warnings && (
        <WarningsChoice {...{ cluster, isChatOnly }} onChange={setWantsChatOnly} />
      )}
      {isEditable && dropped.length > 0 && (
        <div class="options">
          <label>
            <input
              type="checkbox"
              checked={isExcluding}
              onChange={(event) => setWantsExclusions(event.currentTarget.checked)}
            />
            <strong>Leave out what the file drops</strong>
            <span class="soft">
              Your file drops some alerts on purpose, so{' '}
              {isExcluding ? 'the setup takes' : 'tick this to take'} only alerts with{' '}
              <code>{dropped.join(', ')}</code>.
            </span>
          </label>
        </div>
      )}
      {dropped.length > 0 && !(isEditable && isExcluding) && (
        <Note tone="warn">
          Alerts that your file drops on purpose notify the person on call, unless the subscription
          has <code>{dropped.join(', ')}</code>.
        </Note>
      )}
      {drops?.unexcluded.map((route) => (
        <Note key={route} tone="warn">
          Your file drops the alerts of the route <code>{route}</code> on purpose, but they notify
          the person on call, because no single matcher leaves them out. To prevent that,{' '}
          {subscription === undefined ? (
            <a href={formLink('subscriptions', 'alerts')}>write a narrower subscription</a>
          ) : (
            <a href={formLink('subscriptions', 'alerts', { name: subscription.name })}>
              narrow the subscription
            </a>
          )}
          .
        </Note>
      ))}
      {subscription === undefined &&
        routing !== null &&
        cluster.run === 'first' &&
        !cluster.progress.isDemo && <AlreadyNotified routing={routing} />}
      {isMoving && <FiringNow key={JSON.stringify(draft)} subscription={draft} />}
      <Problem message={problem ?? dropsProblem} />
      {takeOver.notice ?? <ServerWarnings warnings={warnings} />}
      {isSaved ? (
        <Sign state="done">
          {pagingText(cluster, wasChatOnly)}{' '}
          {subscription.owner === 'api' && (
            <a href={formLink('subscriptions', 'alerts', { name: subscription.name })}>
              Choose by other labels
            </a>
          )}
        </Sign>
      ) : (
        <div>
          <Button
            kind="primary"
            disabled={isBusy || !isReady || !takeOver.maySave}
            onClick={() => run(() => save().finally(cluster.refresh))}
          >
            {subscription === undefined ? 'Turn on paging' : 'Save this choice'}
          </Button>
        </div>
      )}
    </fieldset>
  );
}
