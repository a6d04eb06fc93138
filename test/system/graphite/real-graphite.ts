/** Debian's graphite-web on a real carbon-cache, behind the real carbon-c-relay. All are stopped after the test. */

import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import path from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { Carbon } from '../../io/daemon/metrics/carbon.ts';
import { freePorts } from '../../support/ports.ts';
import { recordedAnswersAsync } from '../../support/recorded.ts';
import { startRelay, written } from '../blackbox/cluster/sharded.ts';
import { scratch, until } from '../blackbox/program.ts';
import { DELIVERIES, linesOf, STEP_SECONDS, STEPS, type StepPoint } from './points.ts';

export const GRAPHITE = 'graphite-manage';

/** By the name of each series that a target gives, its value at each step. */
export type Rendered = Readonly<Record<string, readonly (number | null)[]>>;

const ALL_POINTS = DELIVERIES.flatMap(({ points }) => points);

export class RealGraphite {
  /** The time of step 0 in epoch seconds: a full hour, so that `summarize` always has the same buckets. */
  readonly start = (Math.floor(Date.now() / 3_600_000) - 3) * 3_600;
  readonly relay: ChildProcess;
  readonly url: string;
  readonly #sender: NodeJS.WritableStream;

  private constructor(relay: ChildProcess, url: string, sender: NodeJS.WritableStream) {
    this.relay = relay;
    this.url = url;
    this.#sender = sender;
  }

  /** The relay sends a copy of each line to `alsoTo`, given as `HOST:PORT`. */
  static async start(...alsoTo: readonly string[]): Promise<RealGraphite> {
    const { relay, relayPort, url } = await startGraphite(STEP_SECONDS, 'app|db|web|cpu', alsoTo);
    const sender = connect(relayPort, '127.0.0.1');
    await once(sender, 'connect');
    onTestFinished(() => void sender.destroy());
    return new RealGraphite(relay, url, sender);
  }

  async send(points: readonly StepPoint[]): Promise<void> {
    await new Promise((resolve) => this.#sender.write(linesOf(points, this.start), resolve));
  }

  /** Waits until Graphite shows all points, also of the series that it finds by their tags. */
  async hasAllPoints(): Promise<void> {
    await until(async () => {
      const target = "group(app.*,db.*,web.*.*.*,seriesByTag('name=cpu'))";
      const all = await this.render(target).catch((error: Error): Rendered => {
        // graphite-web fails if it reads a file that carbon is still creating.
        if (/Unable to read (header|archive)/.test(error.message)) return {};
        throw error;
      });
      return (
        Object.values(all)
          .flat()
          .filter((value) => value !== null).length === ALL_POINTS.length
      );
    });
  }

  /** A moving window ends with the point of its step, as it does from Graphite 1.1.9 on. */
  async render(target: string): Promise<Rendered> {
    const isMoving = /^moving[A-Z]/.test(target);
    const first = this.start + (isMoving && (await hasLateWindows(this.url)) ? STEP_SECONDS : 0);
    return render(this.url, target, first, first + (STEPS - 1) * STEP_SECONDS);
  }
}

/** Starts the three programs. The relay forwards the series whose names begin with a match of `prefixes`. */
export async function startGraphite(
  stepSeconds: number,
  prefixes: string,
  alsoTo: readonly string[],
): Promise<{ relay: ChildProcess; relayPort: number; url: string }> {
  const [relayPort = 0, webPort = 0] = await freePorts(2);
  const url = `http://127.0.0.1:${webPort}`;
  const carbon = await Carbon.start({ retention: `${stepSeconds}s:1d`, graphiteUrl: url });
  await startWeb(carbon, webPort);
  const relayFile = `
    listen type linemode 127.0.0.1:${relayPort} proto tcp;
    cluster all forward 127.0.0.1:${carbon.port} ${alsoTo.join(' ')};
    match ^(${prefixes}) send to all;`;
  return { relay: await startRelay(await written(relayFile), relayPort), relayPort, url };
}

/** Up to Graphite 1.1.8 a moving window ends before its step, so the next step has the value. */
export async function hasLateWindows(url: string): Promise<boolean> {
  return /^1\.1\.[0-8]\b/.test((await (await fetch(`${url}/version`)).text()).trim());
}

/** Renders the steps that begin from `first` to `last`, both in epoch seconds. */
export async function render(
  url: string,
  target: string,
  first: number,
  last: number,
): Promise<Rendered> {
  const query = { target, format: 'json', from: `${first - 1}`, until: `${last}` };
  const answer = await fetch(`${url}/render?${new URLSearchParams(query).toString()}`);
  if (!answer.ok) throw new Error(`Graphite refuses ${target}: ${await answer.text()}`);
  const series = (await answer.json()) as {
    target: string;
    datapoints: [number | null, number][];
  }[];
  return Object.fromEntries(
    series.map((each) => [each.target, each.datapoints.map(([value]) => value)]),
  );
}

async function startWeb(carbon: Carbon, port: number): Promise<void> {
  const folder = await scratch();
  await mkdir(carbon.whisperFolder, { recursive: true });
  const settings = {
    SECRET_KEY: 'only-for-this-test',
    TIME_ZONE: 'UTC',
    CONF_DIR: folder,
    STORAGE_DIR: folder,
    LOG_DIR: folder,
    WHISPER_DIR: carbon.whisperFolder,
    CARBONLINK_HOSTS: [`127.0.0.1:${carbon.queryPort}`],
    TAGDB_CACHE_DURATION: 0,
    // On a busy machine, a query over hundreds of series exceeds the default limits of a few seconds.
    FIND_TIMEOUT: 120,
    FETCH_TIMEOUT: 120,
  };
  const lines = Object.entries(settings).map(
    ([name, value]) => `${name} = ${JSON.stringify(value)}\n`,
  );
  await writeFile(path.join(folder, 'test_settings.py'), lines.join(''));
  const env = { ...process.env, PYTHONPATH: folder, GRAPHITE_SETTINGS_MODULE: 'test_settings' };
  await promisify(execFile)(GRAPHITE, ['migrate', '--run-syncdb'], { env });
  const web = spawn(GRAPHITE, ['runserver', '--noreload', `127.0.0.1:${port}`], {
    env,
    stdio: 'ignore',
  });
  onTestFinished(() => void web.kill('SIGKILL'));
  await until(async () => {
    if (web.exitCode !== null) throw new Error(`graphite-web ended with ${web.exitCode}`);
    return (await fetch(`http://127.0.0.1:${port}/version`).catch(() => null))?.ok === true;
  });
}

/** What Graphite gives for each target, up to a number of steps: recorded in `test:all`, and asked anew in the long run. */
export function renderedByGraphite(
  targets: readonly string[],
  steps = STEPS,
): Promise<readonly Rendered[]> {
  return recordedAnswersAsync<Rendered>(targets, {
    program: GRAPHITE,
    context: [ALL_POINTS, steps],
    async ask(open) {
      const graphite = await RealGraphite.start();
      await graphite.send(ALL_POINTS);
      await graphite.hasAllPoints();
      const answers: Rendered[] = [];
      for (const target of open) answers.push(await graphite.render(target));
      return answers;
    },
    kept: (answer) =>
      Object.fromEntries(
        Object.entries(answer).map(([name, values]) => [name, values.slice(0, steps).map(rounded)]),
      ),
  });
}

/** Sums in another order differ in their last digits. */
export function rounded(value: number | null | undefined): number | null {
  return value === null || value === undefined ? null : Number(value.toFixed(5)) + 0;
}
