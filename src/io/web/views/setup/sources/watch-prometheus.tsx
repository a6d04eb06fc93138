/**
 * Lets Tocsin watch Prometheus. A Prometheus that has stopped sends no alerts, so without this watch its outage would
 * page nobody.
 */

import { useState } from 'preact/hooks';
import type { DefinitionItem } from '../../../../service/api/definitions.ts';
import { Button } from '../../../components/button.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Sign } from '../../../components/signs.tsx';
import { submitWith } from '../../../components/submit.ts';
import { watchedLink } from '../../../core/attention.ts';
import { useData, usePolling, type Data } from '../../../core/data.ts';
import { linkTo } from '../../../core/router.ts';
import { writeItem } from '../../definitions/editor/requests.ts';
import { unusedName } from '../names.ts';
import { InputError, TextField, useAction } from '../parts.tsx';

const READY_PATH = '/-/ready';

type Monitor = DefinitionItem<'monitors'>;

interface Watch {
  readonly monitors: Data<readonly Monitor[]>;
  readonly checks: Data<readonly DefinitionItem[]>;
  /** The monitor that probes a Prometheus. It is undefined if there is no such monitor. */
  readonly monitor: Monitor | undefined;
  /** Whether a check reads that monitor's series. */
  readonly isChecked: boolean;
}

function useWatch(): Watch {
  const monitors = useData<readonly Monitor[]>('tocsin/v1/definitions/monitors', ['config']);
  const checks = useData<readonly DefinitionItem[]>('tocsin/v1/definitions/checks', ['config']);
  const monitor = monitors.value?.find(({ definition }) => {
    const { url } = (definition['http'] ?? {}) as { readonly url?: unknown };
    return typeof url === 'string' && url.endsWith(READY_PATH);
  });
  const isChecked =
    monitor !== undefined &&
    checks.value?.some(({ definition }) => definition['series'] === `${monitor.name}.up`) === true;
  return { monitors, checks, monitor, isChecked };
}

/** Returns the URL that says whether the Prometheus at the typed address is ready. The address may be copied from a browser. */
function readyUrlOf(typed: string): string {
  const text = typed.includes('://') ? typed.trim() : `http://${typed.trim()}`;
  if (!/^https?:/.test(text) || !URL.canParse(text))
    throw new InputError('Address of Prometheus: type an address such as http://prometheus:9090.');
  const url = new URL(text);
  const prefix = url.pathname.replace(/\/(?:-\/\w+|alerts|graph|query|rules|targets)?\/?$/, '');
  return new URL(url.origin + prefix + READY_PATH).href;
}

export function WatchPrometheus() {
  const { checks, isChecked, monitor, monitors } = useWatch();
  usePolling(monitors.refresh, isChecked);
  const [typed, setTyped] = useState('');
  const { isBusy, problem, run } = useAction();
  const watch = async (): Promise<void> => {
    const url = readyUrlOf(typed);
    const name = monitor?.name ?? unusedName('prometheus', monitors.value ?? []);
    const http = { ...(monitor?.definition['http'] as object | undefined), url };
    await writeItem('monitors', name, { ...monitor?.definition, http }, monitor ?? null);
    const check = { series: `${name}.up`, below: 1, for: '2m', severity: 'critical' };
    const summary = 'Tocsin cannot reach Prometheus, so the alerts of Prometheus may not arrive';
    const checkName = unusedName('PrometheusDown', checks.value ?? []);
    if (!isChecked)
      await writeItem('checks', checkName, { ...check, annotations: { summary } }, null);
    monitors.refresh();
    checks.refresh();
  };
  if (monitors.value === null || checks.value === null)
    return <Problem message={monitors.problem ?? checks.problem} />;
  const failure = monitor?.status.problem ?? null;
  return (
    <form class="flow" onSubmit={submitWith(() => run(watch))}>
      {isChecked && monitor !== undefined ? (
        <Sign state={failure === null ? 'done' : 'failing'}>
          Tocsin <a href={watchedLink('monitors', monitor.name)}>watches Prometheus</a>, and pages
          if it is down. {failure !== null && <bdi>The last probe failed: {failure}</bdi>}
        </Sign>
      ) : (
        <p>If Prometheus stops, it sends no alerts. Let Tocsin page you when that happens.</p>
      )}
      {(!isChecked || failure !== null) && (
        <>
          <TextField
            label="Address of Prometheus"
            placeholder="e.g. http://prometheus:9090"
            value={typed}
            onInput={setTyped}
          />
          <Problem message={problem} />
          <div>
            <Button icon="plus" type="submit" disabled={isBusy}>
              Watch Prometheus
            </Button>
          </div>
        </>
      )}
    </form>
  );
}

/** The line of the setup's summary that says so if nothing watches Prometheus. */
export function UnwatchedSign() {
  const { checks, isChecked, monitors } = useWatch();
  if (isChecked || monitors.value === null || checks.value === null) return null;
  return (
    <Sign state="waiting">
      If Prometheus stops, nobody is paged yet.{' '}
      <a href={linkTo(['setup', 'alerts'], { source: 'prometheus' })}>Watch Prometheus</a>
    </Sign>
  );
}
