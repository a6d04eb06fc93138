/** The sources of alerts that the setup can connect. Each shows what to paste, and a sign when its first input arrives. */

import type { ComponentType } from 'preact';
import { useState } from 'preact/hooks';
import { curlLine } from '#base/lib/text/curl-line.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { SetupProgress } from '#service/api/forms.ts';
import { Button, ButtonLink } from '../../../components/button.tsx';
import { Command } from '../../../components/command.tsx';
import { SelectField, TextField } from '../../../components/fields.tsx';
import { Help } from '../../../components/help.tsx';
import { Problem } from '../../../components/notices.tsx';
import { Note, Sign } from '../../../components/signs.tsx';
import { submitWith } from '../../../components/submit.ts';
import { InputError, useAction } from '../../../components/use-action.ts';
import { serverUrl } from '../../../core/address.ts';
import { resource } from '../../../core/api.ts';
import { counted } from '../../../core/counted.ts';
import { useData, usePolling } from '../../../core/data.ts';
import { linkTo } from '../../../core/router.ts';
import { writeItem } from '../../definitions/editor/requests.ts';
import { randomKey } from '../../definitions/forms/values.ts';
import { isLocalUrl, likelyUrl, shellWord } from '../../definitions/node-url.ts';
import { openingFlags, type Flags } from '../addresses.ts';
import type { Cluster } from '../cluster.ts';
import { named } from '../names.ts';
import { formLink } from '../parts.tsx';
import { Restart } from '../restart.tsx';
import { PrometheusLines } from './prometheus-lines.tsx';
import { MAIN_TOOLS, OtherToolSource, ToolSource } from './tool-source.tsx';

interface SourceProps {
  readonly progress: SetupProgress;
}

interface Source {
  /** The value of the parameter `source` in the URL. */
  readonly name: string;
  readonly title: string;
  readonly Panel: ComponentType<SourceProps & { readonly cluster: Cluster }>;
}

export const SOURCES: readonly Source[] = [
  { name: 'prometheus', title: 'Prometheus', Panel: Prometheus },
  ...MAIN_TOOLS.map((tool): Source => ({
    name: tool.name,
    title: tool.title,
    Panel: ({ cluster }) => <ToolSource cluster={cluster} tool={tool} />,
  })),
  { name: 'graphite', title: 'Graphite', Panel: Graphite },
  { name: 'cron', title: 'Cron', Panel: CronJob },
  { name: 'other', title: 'Other tools', Panel: OtherToolSource },
];

interface OnlyThisMachineProps extends SourceProps {
  readonly sender: string;
  readonly flags: Flags;
}

function OnlyThisMachine({ flags, progress, sender }: OnlyThisMachineProps) {
  return (
    <Note tone="info">
      <details>
        <summary>Is {sender} on another machine, or in a container?</summary>
        <p>Then it cannot reach this address yet.</p>
        <Restart progress={progress} flags={flags} />
        {'--carbon' in flags && (
          <p>
            Carbon has no login, so everybody who can reach this machine can then send readings.{' '}
            <Help page="security">Protect the port</Help>
          </p>
        )}
      </details>
    </Note>
  );
}

const TEST_RULE = `groups:
  - name: tocsin-test
    rules:
      - alert: SetupTest
        expr: vector(1)
        labels: {severity: critical}
        annotations: {summary: Prometheus reaches Tocsin}`;

function Prometheus({ progress }: SourceProps) {
  const { pushedAlert, reach } = progress;
  const [edited, setTyped] = useState<string | null>(null);
  const typed = edited ?? likelyUrl(reach, serverUrl(''));
  const url = typed.includes('://') ? typed.trim() : `http://${typed.trim()}`;
  const isValid = /^https?:/.test(url) && URL.canParse(url);
  return (
    <>
      <TextField
        label="Address at which Prometheus reaches Tocsin"
        value={typed}
        onInput={setTyped}
      />
      {reach?.isHttpLocal === true && isLocalUrl(url) && (
        <OnlyThisMachine sender="Prometheus" progress={progress} flags={openingFlags(reach)} />
      )}
      {isValid ? (
        <PrometheusLines progress={progress} url={url} />
      ) : (
        <Problem message="Type an address such as http://tocsin.example.com:9093." />
      )}
      {pushedAlert === null ? (
        <Sign state="waiting">Waiting for the first alert to fire.</Sign>
      ) : (
        <Sign state="done">
          The alert <bdi>{pushedAlert}</bdi> has arrived.{' '}
          <a href={linkTo(['alerts'])}>Show the alerts</a>
        </Sign>
      )}
      <details>
        <summary>Fire a test alert</summary>
        <p>
          Save this in a file of your <code>rule_files</code>. The alert is critical, so remove the
          rule afterwards.
        </p>
        <Command name="the rule" text={TEST_RULE} />
      </details>
    </>
  );
}

/** The demo has fewer series of its own than this. */
const SERIES_ASKED = 50;

function Graphite({ progress }: SourceProps) {
  const { isDemo, reach } = progress;
  const found = useData(resource('/series', { query: { limit: SERIES_ASKED } }));
  usePolling(found.refresh);
  const { count = 0, series: all = [] } = found.value ?? {};
  // The series of the watches and of the demo, and the series that count failed deliveries, come from no relay.
  const own = /^(?:tocsin\.delivery_failures;|(?:dead-mans-switch|prometheus)\.\w+$)/;
  const series = all.filter(
    (name) => !own.test(name) && !(isDemo && /^(?:host|demo)\./.test(name)),
  );
  if (reach === undefined || reach.carbonPort === null)
    return <Note tone="info">This node does not listen for carbon lines.</Note>;
  const { carbonPort: port, isCarbonLocal, machine } = reach;
  const host = isCarbonLocal ? '127.0.0.1' : (machine ?? location.hostname);
  return (
    <>
      {isCarbonLocal && (
        <OnlyThisMachine
          sender="the relay"
          progress={progress}
          flags={{ '--carbon': `:${port}` }}
        />
      )}
      <p>
        Let carbon-c-relay send Tocsin a copy of your readings. Put this before any rule with{' '}
        <code>stop</code>. <Help page="from-graphite">Other relays</Help>
      </p>
      <Command
        name="the lines for the relay"
        text={`cluster tocsin forward ${host}:${port};\nmatch * send to tocsin;`}
      />
      <p>Or send one reading from bash:</p>
      <Command name="the command" text={`echo "servers.web1.cpu 42" > /dev/tcp/${host}/${port}`} />
      {series[0] === undefined ? (
        <Sign state="waiting">Waiting for the first reading.</Sign>
      ) : (
        <>
          <Sign state="done">
            Readings have arrived for{' '}
            {counted(count - all.length + series.length, 'series', 'series')}, such as{' '}
            <code>{series[0]}</code>.
          </Sign>
          <p>
            A reading pages nobody by itself. A check fires an alert when it crosses a threshold.
          </p>
          <div>
            <ButtonLink icon="plus" href={formLink('checks', 'alerts', { series: series[0] })}>
              Make a check
            </ButtonLink>
          </div>
        </>
      )}
    </>
  );
}

const RHYTHMS = [
  { interval: '5m', grace: '5m', title: 'Every 5 minutes', late: '5 minutes' },
  { interval: '1h', grace: '10m', title: 'Every hour', late: '10 minutes' },
  { interval: '1d', grace: '1h', title: 'Every day', late: 'an hour' },
  { interval: '1w', grace: '6h', title: 'Every week', late: '6 hours' },
] as const;

function CronJob({ progress }: SourceProps) {
  const { reach } = progress;
  const heartbeats = useData('/definitions/heartbeats', ['config']);
  usePolling(heartbeats.refresh);
  const [typed, setTyped] = useState('');
  const [interval, setInterval] = useState('1d');
  // A key is a secret, which the server never shows again.
  const [keys, setKeys] = useState<ReadonlyMap<string, string>>(new Map());
  const { isBusy, problem, run } = useAction();
  const rhythm = RHYTHMS.find((each) => each.interval === interval) ?? RHYTHMS[2];
  const url = likelyUrl(reach, serverUrl(''));
  const all = heartbeats.value ?? [];
  const add = async (): Promise<void> => {
    const name = typed.trim();
    if (!/^[\w-]+$/.test(name))
      throw new InputError('Name of the job: use only letters, digits, - and _.');
    if (named(all, name) !== undefined)
      throw new InputError(`The heartbeat ${name} exists already.`);
    // With a key, the pings still arrive once the port asks for a login.
    const key = randomKey();
    const heartbeat = { interval, grace: rhythm.grace, severity: 'critical', key };
    await writeItem('heartbeats', name, heartbeat, null);
    setKeys(new Map(keys).set(name, key));
    setTyped('');
    heartbeats.refresh();
  };
  const newest = all.toSorted((a, b) => b.version - a.version).slice(0, 3);
  return (
    <>
      <form class="flow" onSubmit={submitWith(() => run(add))}>
        <p>
          The job calls a URL when it ends. If it fails, or is over {rhythm.late} late, its
          heartbeat fires a critical alert.
        </p>
        <div class="abreast">
          <TextField
            label="Name of the job"
            placeholder="e.g. backup"
            value={typed}
            onInput={setTyped}
          />
          <SelectField
            label="It runs"
            value={interval}
            options={RHYTHMS.map((each) => [each.interval, each.title])}
            onInput={setInterval}
          />
        </div>
        <Problem message={problem ?? heartbeats.problem} />
        <div>
          <Button icon="plus" type="submit" disabled={isBusy}>
            Add the heartbeat
          </Button>
        </div>
      </form>
      {newest.map((each) => (
        <Ping key={each.name} heartbeat={each} url={url} secret={keys.get(each.name)} />
      ))}
      {newest.length > 0 && reach?.isHttpLocal === true && isLocalUrl(url) && (
        <OnlyThisMachine sender="the job" progress={progress} flags={openingFlags(reach)} />
      )}
    </>
  );
}

interface PingProps {
  readonly heartbeat: DefinitionItem<'heartbeats'>;
  readonly url: string;
  /** The key of the heartbeat, if this page has made it. */
  readonly secret: string | undefined;
}

function Ping({ heartbeat: { definition, name, status }, secret, url }: PingProps) {
  const hasKey = 'key' in definition || 'key_file' in definition;
  const ping = shellWord(`${url}/ping/${secret ?? (hasKey ? 'KEY' : name)}`);
  return (
    <div class="flow">
      <p>
        Add this to the end of the line of <bdi>{name}</bdi> in the crontab.{' '}
        {secret !== undefined && <strong>Copy it now: its key is not shown again.</strong>}
        {secret === undefined && hasKey && 'KEY stands for the secret key of the heartbeat.'}
      </p>
      <Command name={`the ping of ${name}`} text={`; ${curlLine(`-o /dev/null ${ping}/$?`)}`} />
      {status.lastPingAt ? (
        <Sign state="done">
          A ping of <bdi>{name}</bdi> has arrived.
        </Sign>
      ) : (
        <Sign state="waiting">
          Waiting for the first ping of <bdi>{name}</bdi>. If none comes, the alert fires too.
        </Sign>
      )}
    </div>
  );
}
