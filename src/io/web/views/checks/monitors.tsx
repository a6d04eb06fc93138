/** The list of monitors. It shows the result of each monitor's last poll, and which members run it. */

import type { DefinitionItem } from '#service/api/definitions.ts';
import { Fact } from '../../components/fact.tsx';
import { Mark } from '../../components/mark.tsx';
import { Time } from '../../components/time/time.tsx';
import { counted } from '../../core/counted.ts';
import { linkTo } from '../../core/router.ts';
import { DefinitionText, Owner } from '../definitions/list/definition.tsx';
import { Entry, Listing, countPhrase, type TabProps } from '../definitions/list/listing.tsx';
import { targetOf } from '../definitions/words.ts';
import { seriesLink } from './check-state.tsx';
import { usePolledData } from './data.ts';

type Monitor = DefinitionItem<'monitors'>;

export function Monitors({ query }: TabProps) {
  const data = usePolledData('/monitors');
  return (
    <Listing
      noun="monitors"
      query={query}
      data={data}
      items={data.value}
      rankOf={({ status }) =>
        status.problem !== null ? 0 : status.members.length === 0 || !status.lastPollAt ? 1 : 2
      }
      textOf={({ definition, name, status }) =>
        [name, targetOf(definition).text, status.problem, ...status.members].join('\n')
      }
      summary={(all) => [
        counted(all.length, 'monitor'),
        countPhrase(all, 'failing', ({ status }) => status.problem !== null),
      ]}
      none={
        <>
          A monitor polls Graphite, Prometheus, a URL or a port: add one here, or to{' '}
          <code>monitors</code> in the configuration.
        </>
      }
    >
      {(page) => (
        <ul class="framed watched">
          {page.map((monitor) => (
            <Entry
              key={monitor.name}
              id={monitor.name}
              isBad={monitor.status.problem !== null}
              line={<Line {...monitor} />}
            >
              <Details {...monitor} />
            </Entry>
          ))}
        </ul>
      )}
    </Listing>
  );
}

function Line({ definition, name, owner, status }: Monitor) {
  const { failingSince = null, lastPollAt = null, members, problem } = status;
  return (
    <>
      <span class="lead">
        {problem !== null ? (
          <Mark tone="bad" icon="warning">
            failing
          </Mark>
        ) : members.length === 0 || lastPollAt === null ? (
          <Mark tone="warn" icon="question">
            no result
          </Mark>
        ) : (
          <Mark tone="good" icon="check">
            ok
          </Mark>
        )}
      </span>
      <span class="subject">
        <span>
          <bdi class="title">{name}</bdi> {targetOf(definition).text} <Owner owner={owner} />
        </span>
        {problem !== null && <bdi class="bad">{problem}</bdi>}
      </span>
      <span class="numbers">
        {problem !== null && failingSince !== null ? (
          <span>
            began to fail <Time at={failingSince} />
          </span>
        ) : (
          lastPollAt !== null && (
            <span>
              polled <Time at={lastPollAt} />
            </span>
          )
        )}
        {members.length > 0 && (
          <span class="soft small">
            from {members.length > 3 ? counted(members.length, 'member') : members.join(', ')}
          </span>
        )}
      </span>
    </>
  );
}

function Details(monitor: Monitor) {
  const { definition, name, status } = monitor;
  const { type } = targetOf(definition);
  const prefix = type === 'host' ? 'host.' : `${name}.`;
  return (
    <div class="halves">
      <dl class="facts">
        <Fact name="last result">
          {status.problem ?? (status.lastPollAt ? 'success' : 'none is known')}
        </Fact>
        {status.lastPollAt && (
          <Fact name="last poll">
            <Time at={status.lastPollAt} as="second" />
          </Fact>
        )}
        {status.failingSince && (
          <Fact name="fails since">
            <Time at={status.failingSince} as="second" />
          </Fact>
        )}
        <Fact name="polled by">{status.members.join(', ') || 'no member at present'}</Fact>
        <Fact name="see also">
          <a href={seriesLink(prefix)}>Its series, and the checks on them</a>
          {type === 'prometheus' && (
            <p>
              <a href={linkTo(['checks'], { show: 'rules', q: name })}>Its rules</a>
            </p>
          )}
        </Fact>
      </dl>
      <DefinitionText kind="monitors" {...monitor} />
    </div>
  );
}
