/** The Routing view. It shows the routing tree, and who would be notified of an alert with the labels that one types. */

import { useId, useRef } from 'preact/hooks';
import { NotLoaded, Problem } from '../../components/notices.tsx';
import { resource } from '../../core/api.ts';
import { useData, usePolling } from '../../core/data.ts';
import { useKeys } from '../../core/keys.ts';
import { pastPoint } from '../../core/past.ts';
import { setQuery, type Route } from '../../core/router.ts';
import { useDebounced } from '../../core/use-debounced.ts';
import { SectionHead } from '../definitions/section.tsx';
import { Messages, TakenRoutes } from './outcome.tsx';
import './routing.css';
import { Trees } from './tree.tsx';
import { parseLabels } from './typed-labels.ts';

/** A slower forecast, such as for a group with thousands of alerts, is not polled, because that would burden the node. */
const POLLED_FORECAST_MS_MAX = 500;

export function Routing({ query }: Route) {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  useKeys('Routing', [{ keys: '/', does: 'Type labels', run: () => input.current?.focus() }]);
  const text = query.get('labels') ?? '';
  const typed = parseLabels(useDebounced(text));
  const label = typed.ok ? typed.pairs.map((pair) => pair.join('=')) : [];
  const routing = useData('/routing', ['config', 'overrides']);
  const match = useData(
    label.length === 0 ? null : resource('/routing/match', { query: { label } }),
    ['config', 'silences'],
  );
  const forecast = useData(
    label.length === 0 ? null : resource('/routing/forecast', { query: { label } }),
    ['config', 'silences'],
  );
  // A shift or a time interval can begin without a change of the state, so the server reports no event.
  usePolling(routing.refresh, pastPoint === null);
  usePolling(match.refresh, pastPoint === null && label.length > 0);
  const isCheap = forecast.tookMs < POLLED_FORECAST_MS_MAX;
  usePolling(forecast.refresh, pastPoint === null && label.length > 0 && isCheap);
  if (routing.value === null) return <NotLoaded title="Routing" problem={routing.problem} />;
  const hasAnswer = label.length > 0 && match.problem === null;
  const taken = (hasAnswer && match.value) || [];
  return (
    <div class="page routing">
      <SectionHead view="Notifications" tab="routing" />
      <Problem message={routing.problem} onRetry={routing.refresh} />
      <section class="card" aria-label="Try an alert">
        <label for={id}>Labels of an alert</label>
        <input
          id={id}
          ref={input}
          class="input"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          placeholder="severity=critical team=web"
          aria-invalid={!typed.ok}
          aria-describedby={`${id}-hint`}
          value={text}
          onInput={({ currentTarget }) =>
            setQuery({ labels: currentTarget.value }, { replace: true })
          }
        />
        <p id={`${id}-hint`} class="soft small">
          {typed.ok ? 'Type labels to see who would be notified. Nothing is sent.' : typed.message}
        </p>
        {label.length > 0 && <Problem message={match.problem ?? forecast.problem} />}
        <div aria-live="polite" aria-busy={hasAnswer && (match.isOld || forecast.isOld)}>
          {hasAnswer && forecast.problem === null && forecast.value !== null && (
            <Messages forecast={forecast.value} routing={routing.value} />
          )}
          {taken.length > 0 && <TakenRoutes taken={taken} routing={routing.value} />}
        </div>
      </section>
      <Trees routing={routing.value} taken={taken} />
    </div>
  );
}
