/** The list of intakes. It shows what each tool last sent, whom its alerts notify, and how to connect the tool. */

import { useEffect } from 'preact/hooks';
import { effectText } from '#base/lib/text/intake-effect.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import { Fact } from '../../components/fact.tsx';
import { Mark } from '../../components/mark.tsx';
import { NameLink } from '../../components/name-link.tsx';
import { Time } from '../../components/time/time.tsx';
import { counted } from '../../core/counted.ts';
import { nounOf } from '../../core/nouns.ts';
import { linkTo } from '../../core/router.ts';
import { loadSetup, setup } from '../../core/setup.ts';
import { Connect } from '../definitions/intakes/connect.tsx';
import { useKeysOnce } from '../definitions/intakes/new-keys.ts';
import {
  FORMAT_NAMES,
  intakeAlertsLink,
  isRefusing,
  notifiedBy,
  notifiedText,
  refusalText,
} from '../definitions/intakes/words.ts';
import { editLink } from '../definitions/kinds.ts';
import { DefinitionText, Owner } from '../definitions/list/definition.tsx';
import { countPhrase, Entry, Listing, type TabProps } from '../definitions/list/listing.tsx';
import { usePolledData } from './data.ts';

type Intake = DefinitionItem<'intakes'>;

function isFull({ status: { maxOpen, open } }: Intake): boolean {
  return open >= maxOpen;
}

export function Intakes({ query }: TabProps) {
  const data = usePolledData('/definitions/intakes');
  useKeysOnce();
  // The answer says at which address other machines reach this node.
  useEffect(() => void loadSetup(), []);
  const purpose = (
    <>
      Zabbix, Grafana, CloudWatch, a script, or any tool that can send to Opsgenie or PagerDuty
      opens and closes alerts through an intake: a URL with a key.{' '}
      <a href={editLink('intakes')}>Choose your tool</a>. Prometheus needs no intake:{' '}
      <a href={linkTo(['setup', 'alerts'], { source: 'prometheus' })}>connect Prometheus</a>.
    </>
  );
  return (
    <>
      {Boolean(data.value?.length) && <p class="soft">{purpose}</p>}
      <Listing
        noun="intakes"
        query={query}
        data={data}
        items={data.value}
        rankOf={(intake) => (isFull(intake) ? 0 : 1)}
        textOf={({ definition, name }) => `${name}\n${notifiedText(definition)}`}
        summary={(all) => [
          counted(all.length, 'intake'),
          countPhrase(all, 'full', isFull),
          countPhrase(all, 'without an event', ({ status }) => status.lastEvent === null),
        ]}
        none={purpose}
      >
        {(page) => (
          <ul class="framed watched">
            {page.map((intake) => (
              <Entry
                key={intake.name}
                id={intake.name}
                isBad={isFull(intake)}
                line={<Line {...intake} />}
              >
                <Details {...intake} />
              </Entry>
            ))}
          </ul>
        )}
      </Listing>
    </>
  );
}

/** A refusal stays in the list for a day even if later requests succeed, because its event may be a lost page. */
function showsRefusal({ status }: Intake): boolean {
  return status.hasRecentRefusal === true || isRefusing(status);
}

function stateOf(intake: Intake) {
  const { lastEvent, lastRefusal, open } = intake.status;
  if (isFull(intake)) return ['bad', 'warning', 'full'] as const;
  if (showsRefusal(intake))
    return ['warn', 'warning', lastRefusal?.isWarning ? 'warning' : 'refused'] as const;
  if (open > 0) return ['bad', 'firing', `${open.toLocaleString('en')} open`] as const;
  if (lastEvent === null) return ['calm', 'question', 'new'] as const;
  return ['good', 'check', 'none open'] as const;
}

function State(intake: Intake) {
  const [tone, icon, word] = stateOf(intake);
  return (
    <Mark tone={tone} icon={icon}>
      {word}
    </Mark>
  );
}

function Line(intake: Intake) {
  const { definition, name, status } = intake;
  const { lastEvent, lastRefusal, open } = status;
  return (
    <>
      <span class="lead">
        <State {...intake} />
      </span>
      <span class="subject">
        <span>
          <bdi class="title">{name}</bdi> notifies <bdi>{notifiedText(definition)}</bdi>{' '}
          <Owner {...intake} />
        </span>
        {isFull(intake) ? (
          <span class="bad">
            The intake has {counted(open, 'open alert')}, which is its limit. It refuses new
            problems, so they page nobody. Close alerts, or raise max_open.
          </span>
        ) : (
          lastRefusal !== null &&
          showsRefusal(intake) && (
            <span class="bad">
              A request <Time at={lastRefusal.at} /> was <bdi>{refusalText(lastRefusal)}</bdi>
              {open > 0 && ` · ${counted(open, 'open alert')}`}
            </span>
          )
        )}
      </span>
      <span class="numbers">
        {lastEvent === null ? (
          <span>no event yet</span>
        ) : (
          <>
            <span>
              last event <Time at={lastEvent.at} />
            </span>
            <span class="soft small">{effectText(lastEvent)}</span>
          </>
        )}
      </span>
    </>
  );
}

function Details(intake: Intake) {
  const { definition, name, status } = intake;
  const { lastEvent, lastRefusal, maxOpen, open } = status;
  const notified = notifiedBy(definition);
  return (
    <div class="halves of-intake">
      <Connect intake={intake} reach={setup.value?.reach} />
      <div class="parts">
        <dl class="facts">
          <Fact name="open alerts">
            {open === 0 ? 'none' : <a href={intakeAlertsLink(name)}>{counted(open, 'alert')}</a>}{' '}
            <span class="soft">(at most {maxOpen.toLocaleString('en')})</span>
          </Fact>
          <Fact name="notifies">
            {notified.map((each) => (
              <p key={`${each.kind} ${each.name}`}>
                the {nounOf(each.kind)} <NameLink {...each} />
              </p>
            ))}
            {notified.length === 0 && (
              <a href={linkTo(['routing'], { labels: `intake=${name}, alertname=${name}` })}>
                {notifiedText(definition)}
              </a>
            )}
          </Fact>
          {lastEvent !== null && (
            <Fact name="last event">
              <Time at={lastEvent.at} as="second" />: {effectText(lastEvent)}
              <p class="soft small">
                ID <bdi>{lastEvent.id}</bdi>, read as {FORMAT_NAMES[lastEvent.format]}
              </p>
              {lastEvent.warning !== undefined && <p class="bad">{lastEvent.warning}.</p>}
            </Fact>
          )}
          {lastRefusal !== null && (
            <Fact name={lastRefusal.isWarning ? 'last warning' : 'last refusal'}>
              <Time at={lastRefusal.at} as="second" />: <bdi>{lastRefusal.reason}</bdi>
            </Fact>
          )}
        </dl>
        <DefinitionText kind="intakes" {...intake} />
      </div>
    </div>
  );
}
