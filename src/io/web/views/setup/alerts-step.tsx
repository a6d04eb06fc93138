/** The fourth step: which alerts page, and where they come from. */

import { Note } from '../../components/signs.tsx';
import { linkTo, route, setQuery } from '../../core/router.ts';
import { useKeysOnce } from '../definitions/intakes/new-keys.ts';
import { editLink } from '../definitions/kinds.ts';
import { hasOnlyOtherPolicies, isPaging, type Cluster } from './cluster.ts';
import { Paging } from './paging.tsx';
import { Onward, stepLink } from './parts.tsx';
import { SOURCES } from './sources/sources.tsx';

export function AlertsStep({ cluster }: { readonly cluster: Cluster }) {
  const { progress } = cluster;
  useKeysOnce();
  const source = SOURCES.find(({ name }) => name === route.value.query.get('source')) ?? SOURCES[0];
  return (
    <>
      <PagingOnceRotating cluster={cluster} />
      <section class="flow source" aria-labelledby="source">
        <h3 id="source">Connect a source</h3>
        <div class="choice wraps" role="group" aria-label="Source">
          {SOURCES.map(({ name, title }) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === source?.name}
              onClick={() => setQuery({ source: name }, { replace: true })}
            >
              {title}
            </button>
          ))}
        </div>
        {source !== undefined && <source.Panel progress={progress} cluster={cluster} />}
      </section>
      <Onward to="done" isDone={isPaging(cluster)} />
    </>
  );
}

/** The step for a further team. Its sources are connected already, or send to an intake of that team. */
export function TeamAlertsStep({ cluster }: { readonly cluster: Cluster }) {
  const { policy, team } = cluster;
  return (
    <>
      <PagingOnceRotating cluster={cluster} />
      {policy !== undefined && (
        <p class="soft">
          Zabbix or Grafana needs no label:{' '}
          <a href={editLink('intakes', { team: team?.name ?? '' })} target="_blank" rel="opener">
            connect it to this team
          </a>
          .
        </p>
      )}
      <Onward to="catch-all" isDone={isPaging(cluster)} />
    </>
  );
}

function PagingOnceRotating({ cluster }: { readonly cluster: Cluster }) {
  if (cluster.policy !== undefined) return <Paging cluster={cluster} policy={cluster.policy} />;
  if (hasOnlyOtherPolicies(cluster))
    return (
      <Note tone="info">
        The setup has made none of your policies, so it does not change which alerts page. Choose
        that under <a href={linkTo(['on-call'], { show: 'subscriptions' })}>Subscriptions</a>.
      </Note>
    );
  return (
    <Note tone="warn">
      <a href={stepLink('team')}>Save a rotation</a> first, so that alerts have somebody to page.
    </Note>
  );
}
