/** Prepares what `tocsin demo` runs, and tells the user what to try: the plain demo, or the sample company. */

import { existsSync } from 'node:fs';
import { rmdir } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { freePorts } from '../chaos/ports.ts';
import { example } from '../programs.ts';
import type { Terminals } from '../shared/command-io.ts';

/** The port that examples/quickstart.yml notifies. So does a sample that an earlier release has written. */
const INBOX_PORT = 9095;
export const DATA = '.tocsin/quickstart';
export const SAMPLE = '.tocsin/sample';
/** The other flags of `tocsin start` could give the sample a real configuration, or connect it to other machines. */
export const SAMPLE_FLAGS: readonly string[] = ['--http', '--carbon', '--peer', '--log-level'];

/** Where the node listens. Each address has the form HOST:PORT. */
export interface Addresses {
  readonly http: string;
  readonly carbon: string;
}

export interface Scene {
  /** The flags and the environment of `tocsin start`. */
  readonly flags: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** The port on 127.0.0.1 to which the node sends its notifications. */
  readonly inboxPort: number;
  /** A warning of the node that is expected, and so goes only to the log. */
  readonly expectedWarning?: RegExp;
  /** Called once the node listens. Returns the text that tells the user what to try. */
  readonly begin: (addresses: Addresses) => string;
}

export function plainScene(): Scene {
  return {
    flags: [`--config=${fileURLToPath(example('quickstart.yml'))}`, `--data-dir=${DATA}`],
    env: process.env,
    inboxPort: INBOX_PORT,
    begin: plainWelcome,
  };
}

/** Returns whether the sample takes all these flags. If it does not, the error is printed. */
export function areSampleFlags(words: readonly string[], { stderr }: Terminals): boolean {
  const refused = words
    .map((word) => word.replace(/=.*/s, ''))
    .find((word) => word.startsWith('-') && !SAMPLE_FLAGS.includes(word));
  if (refused === undefined) return true;
  stderr.write(
    `error: ${refused} cannot be used with --sample (hint: the sample takes only ${SAMPLE_FLAGS.join(', ')})\n`,
  );
  return false;
}

/** Writes the sample company, unless an earlier run has written it. Returns null after it has printed an error. */
export async function sampleScene({ stderr, stdout }: Terminals): Promise<Scene | null> {
  const { inboxPortOf, keepSending, sampleFlags, writeSample } =
    await import('#tools/sample/sample.ts');
  // The user may have emptied the folder to begin anew. `rmdir` removes only an empty folder.
  await rmdir(SAMPLE).catch(() => undefined);
  if (!existsSync(SAMPLE)) {
    stdout.write(`Writing two weeks of a sample company to ${SAMPLE} …\n`);
    const [port = INBOX_PORT] = await freePorts(1, ['127.0.0.1'], { next: Math.random }, []);
    const refusal = await writeSample(SAMPLE, port);
    if (refusal !== null) {
      stderr.write(`error: ${refusal}\n`);
      return null;
    }
  }
  const variables = Object.entries(process.env).filter(([name]) => !name.startsWith('TOCSIN_'));
  return {
    flags: sampleFlags(SAMPLE),
    env: Object.fromEntries(variables),
    inboxPort: (await inboxPortOf(SAMPLE)) ?? INBOX_PORT,
    expectedWarning: /^links to acknowledge alerts work only on this machine/,
    begin: (addresses) => {
      keepSending(addresses);
      return sampleWelcome(addresses);
    },
  };
}

/** Returns how the user runs the program, and how they start the demo. */
function commands(): Readonly<Record<'demo' | 'tocsin', string>> {
  const tocsin = process.env['npm_command'] === undefined ? 'tocsin' : 'npx tocsin';
  const isNpmStart = process.env['npm_lifecycle_event'] === 'start';
  return { tocsin, demo: isNpmStart ? 'npm start --' : `${tocsin} demo` };
}

function plainWelcome({ carbon, http }: Addresses): string {
  const [host, port] = carbon.split(/:(?=\d+$)/);
  const { demo, tocsin } = commands();
  return `
Tocsin runs; Ctrl-C stops it.
  look        http://${http}/
  get paged   http://${http}/#/setup
  send        echo "demo.wave 99" > /dev/tcp/${host}/${port}      (bash; or pipe it to nc)
  silence     ${tocsin} silence add alertname=DemoWaveHigh -d 2m -c demo --url http://${http}
  afterwards  ${tocsin} replay ${DATA}
  its log     ${DATA}.log
This node has no past yet. For a sample company with two weeks of history, run: ${demo} --sample
Notifications are printed here as the inbox receives them; the first about the demo wave comes within a minute.

`;
}

function sampleWelcome({ http }: Addresses): string {
  const { tocsin } = commands();
  const data = `${SAMPLE}/data`;
  return `
Tocsin runs a sample company, whose people and past are invented; Ctrl-C stops it.
  look        http://${http}/
  review      http://${http}/#/incidents?show=review
  explain     ${tocsin} explain ${data} RaidDegraded
  noise       ${tocsin} noise ${data}
  what if     ${tocsin} tune ${data} --check payments-backlog --for 10m,30m --from -3d
  its log     ${SAMPLE}.log
Nothing leaves this machine: the company's pages and chat messages are printed here.
To begin anew, stop the node and delete ${SAMPLE}.

`;
}
