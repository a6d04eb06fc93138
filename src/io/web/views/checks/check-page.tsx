/** The page of one check, with its status, its instances and its definition. */

import { useEffect, useMemo } from 'preact/hooks';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { EvaluationAnswer } from '#service/api/evaluations.ts';
import type { InstancesAnswer } from '#service/api/watched.ts';
import { ButtonLink } from '../../components/button.tsx';
import { Loading, Problem } from '../../components/notices.tsx';
import { resource } from '../../core/api.ts';
import { useData } from '../../core/data.ts';
import { useKeys } from '../../core/keys.ts';
import { go, linkTo, setQuery } from '../../core/router.ts';
import { useDebounced } from '../../core/use-debounced.ts';
import { editLink } from '../definitions/kinds.ts';
import { alertsLink, DefinitionText } from '../definitions/list/definition.tsx';
import { NoneFound, offsetOf, Pager, Search, type TabProps } from '../definitions/list/listing.tsx';
import { maySave } from '../definitions/ownership.ts';
import { conditionText, patternsOf } from '../definitions/words.ts';
import { CheckMark, Counts, Notes, Unknown, Unmatched } from './check-state.tsx';
import { usePolledData } from './data.ts';
import { Instance } from './instance.tsx';

interface CheckPageProps extends TabProps {
  readonly name: string;
  /** The index of this check among the checks that have the same name. */
  readonly position: number;
}

type Item = DefinitionItem<'checks'>;

const NAMESAKES_MAX = 5;
const PAGE_ROWS = 20;
/** The largest offset that the server accepts for a list of instances. */
const OFFSET_MAX = 10_000;

export function CheckPage({ name, position, query }: CheckPageProps) {
  const typed = query.get('q') ?? '';
  const search = useDebounced(typed);
  const offset = Math.min(OFFSET_MAX, offsetOf(query, PAGE_ROWS));
  const wanted = { check: name, position, search, offset, limit: PAGE_ROWS };
  // Load states and readings separately. States come from memory at once, but readings come from the log, which can
  // take long.
  const states = usePolledData(resource('/instances', { query: { ...wanted, readings: 'false' } }));
  const hasAny = (states.value?.instances.length ?? 0) > 0;
  const readings = usePolledData(hasAny ? resource('/instances', { query: wanted }) : null);
  const checks = useData('/checks', ['config']).value;
  const named = useMemo(() => checks?.filter((each) => each.name === name) ?? [], [checks]);
  const item = named[position];
  useLinkedSeries(states.value, query);
  const points = useMemo(
    () => new Map(readings.value?.points.map((each) => [each.series, each])),
    [readings.value],
  );
  const editing = editLink('checks', position === 0 ? { name } : { name, position: `${position}` });
  useKeys('Check', [
    { keys: 'e', does: 'Edit', run: () => go(editing) },
    { keys: 'Escape', does: 'Back to all checks', run: () => go(linkTo(['checks'])) },
  ]);
  const answer = states.value;
  const unread = hasAny ? (readings.problem ?? readings.value?.problem ?? null) : null;
  return (
    <div class="page">
      <a class="way-back" href={linkTo(['checks'])}>
        ← Checks
      </a>
      <div class="bar">
        <h1>
          <bdi>{name}</bdi>
        </h1>
        {answer !== null && (
          <CheckMark name={name} definition={item?.definition ?? {}} status={answer.status} />
        )}
        <span class="end buttons">
          {answer !== null && answer.status.firing + answer.status.pending > 0 && (
            <ButtonLink icon="alerts" href={alertsLink(name)}>
              Its alerts
            </ButtonLink>
          )}
          {answer !== null && (
            <ButtonLink icon={maySave('checks', item?.team) ? 'edit' : 'info'} href={editing}>
              {maySave('checks', item?.team) ? 'Edit' : 'View'}
            </ButtonLink>
          )}
        </span>
      </div>
      {item !== undefined && (
        <p class="subject">
          <span>{conditionText(item.definition)}</span>
          <code class="soft">{patternsOf(item.definition).join(', ')}</code>
        </p>
      )}
      <Namesakes all={named} position={position} />
      <Problem message={states.problem} onRetry={states.refresh} />
      {answer === null && states.problem === null && <Loading />}
      {answer !== null && (
        <>
          <Unmatched owner={item?.owner} editor={editing} {...answer.status} />
          <Unknown {...answer.status} />
          <Notes {...answer.status} />
          {(answer.count > 0 || typed !== '' || states.isOld) && (
            <div class="bar">
              <Search name="Search its instances" text={typed} />
              <Counts {...answer.status} />
            </div>
          )}
          {unread !== null && <p class="soft">Readings are missing here: {unread}</p>}
          {!hasAny && (search !== '' || offset > 0) && !states.isOld && (
            <NoneFound noun="instances" />
          )}
          <ul class="framed watched instances">
            {answer.instances.map((instance) => (
              <Instance
                key={instance.name}
                evaluation={withReadings(instance, readings.value)}
                points={points}
                isOnly={answer.count === 1}
                isRead={!readings.isOld}
              />
            ))}
          </ul>
          {hasAny && (
            <Pager count={answer.count} offset={offset} size={PAGE_ROWS} offsetMax={OFFSET_MAX} />
          )}
        </>
      )}
      {item !== undefined && <DefinitionText kind="checks" {...item} />}
    </div>
  );
}

/**
 * Fills in the value of an instance from the answer that has readings. The state has no value for the series of a plain
 * check unless it is in breach.
 */
function withReadings(instance: EvaluationAnswer, read: InstancesAnswer | null): EvaluationAnswer {
  const other = read?.instances.find(({ name }) => name === instance.name);
  if (other === undefined || (instance.readAt !== null && instance.value !== null)) return instance;
  const isSame = other.state === instance.state && other.unknown?.cause === instance.unknown?.cause;
  return isSame && (other.readAt ?? '') >= (instance.readAt ?? '') ? other : instance;
}

/**
 * Links to the other checks that have this name. Links from alerts and series identify a check only by its name, so
 * they may lead to the wrong check.
 */
function Namesakes({
  all,
  position,
}: {
  readonly all: readonly Item[];
  readonly position: number;
}) {
  if (all.length < 2) return null;
  return (
    <p class="namesakes">
      <span class="soft">Other checks with this name:</span>
      {all.slice(0, NAMESAKES_MAX).map(({ definition, name }, index) =>
        index === position ? null : (
          <a key={index} href={linkTo(['checks', name], { position: `${index}` })}>
            {patternsOf(definition).join(', ')} {conditionText(definition)}
          </a>
        ),
      )}
      {all.length > NAMESAKES_MAX && (
        <a href={linkTo(['checks'], { q: all[0]?.name ?? '' })}>show all</a>
      )}
    </p>
  );
}

/** Searches for the series that a link wants to open, if it is not on the first page of instances. */
function useLinkedSeries(answer: InstancesAnswer | null, query: URLSearchParams): void {
  useEffect(() => {
    const open = query.get('open');
    const first = answer?.instances[0];
    if (open === null || first === undefined || query.has('q') || query.has('page')) return;
    const isOfSeries = first.name === first.inputs[0]?.readings[0]?.series;
    const isMissing = answer?.instances.every(({ name }) => name !== open);
    if (isOfSeries && isMissing && open.trim() !== '') setQuery({ q: open }, { replace: true });
  }, [answer === null]);
}
