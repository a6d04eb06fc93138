/**
 * The two watches at the end of the setup. A stopped Tocsin cannot report its own outage, so it pings an outside service,
 * which notices when the pings stop. Tocsin also probes Prometheus, which finds an outage sooner than the rule `Watchdog`.
 */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { DEAD_MANS_SWITCH } from '#base/lib/text/dead-mans-switch.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import { Button } from '../../components/button.tsx';
import { TextField } from '../../components/fields.tsx';
import { Problem } from '../../components/notices.tsx';
import { Sign } from '../../components/signs.tsx';
import { submitWith } from '../../components/submit.ts';
import { InputError, useAction } from '../../components/use-action.ts';
import { useData, usePolling } from '../../core/data.ts';
import { writeItem } from '../definitions/editor/requests.ts';
import { lengthText } from '../definitions/sentences.ts';
import { unusedName } from './names.ts';
import { formLink } from './parts.tsx';

const READY_PATH = '/-/ready';

type Monitor = DefinitionItem<'monitors'>;

function httpOf(monitor: Monitor | undefined): {
  readonly url?: string;
  readonly interval?: string;
} {
  return monitor?.definition['http'] ?? {};
}

function saveMonitor(name: string, keys: object, stored: Monitor | undefined): Promise<unknown> {
  const http = { ...httpOf(stored), ...keys };
  return writeItem('monitors', name, { ...stored?.definition, http }, stored ?? null);
}

function checkedUrl(text: string, example: string): URL {
  if (/^https?:\/\/\S+$/i.test(text) && URL.canParse(text)) return new URL(text);
  throw new InputError(`Type a URL such as ${example}.`);
}

/** Returns the URL that says whether the Prometheus at the typed address is ready. The address may be copied from a browser. */
function readyUrlOf(typed: string): string {
  const url = checkedUrl(
    typed.includes('://') ? typed : `http://${typed}`,
    'http://prometheus:9090',
  );
  const prefix = url.pathname.replace(/\/(?:-\/\w+|alerts|graph|query|rules|targets)?\/?$/, '');
  return new URL(url.origin + prefix + READY_PATH).href;
}

export function Watches() {
  const monitors = useData('/definitions/monitors', ['config']);
  const checks = useData('/definitions/checks', ['config']);
  usePolling(monitors.refresh);
  if (monitors.value === null || checks.value === null)
    return <Problem message={monitors.problem ?? checks.problem} />;
  const pinging = monitors.value.find(({ name }) => name === DEAD_MANS_SWITCH);
  const probing = monitors.value.find((each) => httpOf(each).url?.endsWith(READY_PATH));
  const probeName = probing?.name ?? unusedName('prometheus', monitors.value);
  const series = `${probeName}.up`;
  const isChecked = checks.value.some(({ definition }) => definition['series'] === series);
  const checkName = unusedName('PrometheusDown', checks.value);
  const watchTocsin = async (typed: string): Promise<void> => {
    const url = checkedUrl(typed, 'https://hc-ping.com/KEY').href;
    await saveMonitor(DEAD_MANS_SWITCH, { url, interval: '1m' }, pinging).finally(monitors.refresh);
  };
  const watchPrometheus = async (typed: string): Promise<void> => {
    const url = readyUrlOf(typed);
    if (probing?.owner !== 'file')
      await saveMonitor(probeName, { url }, probing).finally(monitors.refresh);
    const summary = 'Tocsin cannot reach Prometheus, so the alerts of Prometheus may not arrive';
    const check = { series, below: 1, for: '2m', severity: 'critical', annotations: { summary } };
    if (!isChecked) await writeItem('checks', checkName, check, null).finally(checks.refresh);
  };
  return (
    <section class="flow source">
      <h3>Get told if monitoring stops</h3>
      <p>A stopped Tocsin cannot page you, so let an outside service watch it.</p>
      <Watch
        subject="Tocsin"
        label="Ping URL of an outside service, such as Healthchecks.io"
        monitor={pinging}
        onSave={watchTocsin}
      >
        Set the outside service to expect a ping every{' '}
        {lengthText(httpOf(pinging).interval ?? '15s')}, and to tell you when the pings stop.
      </Watch>
      <p class="soft small">
        The pings also stop while a critical trouble of Tocsin reaches nobody.
      </p>
      <Watch
        subject="Prometheus"
        label="Address of Prometheus, if you use it"
        monitor={isChecked ? probing : undefined}
        onSave={watchPrometheus}
      >
        An alert fires two minutes after Prometheus stops.
      </Watch>
    </section>
  );
}

interface WatchProps {
  readonly subject: string;
  /** The label of the field for the URL. */
  readonly label: string;
  /** Undefined while the watch is off. */
  readonly monitor: Monitor | undefined;
  readonly onSave: (typed: string) => Promise<void>;
  /** What the user must know once the watch works. */
  readonly children: ComponentChildren;
}

function Watch({ children, label, monitor, onSave, subject }: WatchProps) {
  const [typed, setTyped] = useState('');
  const { isBusy, problem, run } = useAction();
  const { lastPollAt, problem: failure } = monitor?.status ?? {};
  return (
    <>
      {monitor === undefined ? (
        <Sign state="waiting">The watch of {subject} is off.</Sign>
      ) : (
        <Sign state={failure ? 'failing' : lastPollAt ? 'done' : 'waiting'}>
          The <a href={formLink('monitors', 'done', { name: monitor.name })}>watch of {subject}</a>{' '}
          is on. {failure ? <bdi>Its last request failed: {failure}</bdi> : children}
        </Sign>
      )}
      {(monitor === undefined || (failure && monitor.owner === 'api')) && (
        <form class="watch" onSubmit={submitWith(() => run(() => onSave(typed.trim())))}>
          <TextField label={label} value={typed} onInput={setTyped} />
          <Button type="submit" disabled={isBusy}>
            Watch {subject}
          </Button>
        </form>
      )}
      <Problem message={problem} />
    </>
  );
}
