/**
 * `npm run sim -- [--seeds N] [--seed S] [--length SECONDS] [--jobs J] [--storm | --rollouts | --intakes]` runs N
 * simulated clusters, starting with seed S. Each gets faults for SECONDS of simulated time. The runs use J cores, or all
 * cores by default. It prints the seed and trace of every failed run, and then the coverage. It exits with 1 if a run
 * failed.
 *
 * With `--storm` there are no faults, and everything fires at once. With `--rollouts`, a simulated Kubernetes operator
 * replaces pods and changes their number. With `--intakes`, tools send events to intakes during the faults.
 */

import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { withProgram } from './compile.mjs';

/** Runs that a core takes at once, one of them twice: few enough that all cores end together. */
const STRETCH = 10;
/** A run makes many short-lived objects: a young generation of this size saves a tenth of the time. */
const YOUNG_MIB = 96;

if (isMainThread) await runAll();
else await serve();

async function runAll() {
  const { seed, seeds, length, jobs, storm, rollouts, intakes } = options();
  const stretches = [];
  for (let first = 0; first < seeds; first += STRETCH) {
    stretches.push({ firstSeed: seed + first, seeds: Math.min(STRETCH, seeds - first) });
  }
  const cores = Math.min(jobs, stretches.length);
  let failed = 0;
  let done = 0;
  let simulatedMs = 0;
  let startedAt = 0;
  let coverage;

  const take = (stretch, result) => {
    for (const line of result.lines) console.log(line);
    for (const [name, count] of result.coverage) coverage.count(name, count);
    simulatedMs += result.simulatedMs;
    failed += result.broken.length;
    done += stretch.seeds;
    if (process.stderr.isTTY) process.stderr.write(`\r${done} runs, ${failed} failed `);
    else if (done % 100 === 0) process.stderr.write(`${done} runs, ${failed} failed\n`);
  };

  await withProgram('test/system/sim/main.ts', async ({ Coverage }, program) => {
    coverage = new Coverage();
    startedAt = Date.now();
    const work = Array.from({ length: cores }, () => {
      const data = { program, faultyMs: length * 1_000, storm, rollouts, intakes };
      return runSome(data, stretches, take);
    });
    await Promise.all(work);
  });

  const seconds = (Date.now() - startedAt) / 1_000;
  if (!storm) console.log('\ncoverage');
  for (const [name, count] of storm ? [] : coverage.entries()) {
    if ((rollouts || intakes) && count === 0) continue;
    console.log(`${String(count).padStart(10)}  ${name}`);
  }
  console.log(
    `\n${seeds} runs from seed ${seed}, ${failed} failed; ` +
      `${Math.round(simulatedMs / 1_000)} simulated seconds in ${Math.round(seconds)} s ` +
      `(${Math.round(simulatedMs / 1_000 / seconds)} × on ${cores} ${cores === 1 ? 'core' : 'cores'})`,
  );
  if (failed > 0) process.exitCode = 1;
}

/** Takes stretches from the list until none is left, and runs them on a core of its own. */
async function runSome(data, stretches, take) {
  const worker = new Worker(new URL(import.meta.url), {
    workerData: data,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MIB },
  });
  try {
    for (let next = stretches.shift(); next !== undefined; next = stretches.shift()) {
      take(next, await answerOf(worker, next));
    }
  } finally {
    await worker.terminate();
  }
}

function answerOf(worker, stretch) {
  return new Promise((resolve, reject) => {
    worker.once('message', (answer) => {
      worker.off('error', reject);
      resolve(answer);
    });
    worker.once('error', reject);
    worker.postMessage(stretch);
  });
}

/** The other thread: runs one stretch after the other, as the main thread requests them. */
async function serve() {
  const { program, faultyMs, storm, rollouts, intakes } = workerData;
  const main = await import(program);
  const kind =
    (storm && main.storms) ||
    (rollouts && main.rollouts) ||
    (intakes && main.intakes) ||
    main.campaign;
  const runStretch = async (stretch) => {
    const lines = [];
    const print = (line) => lines.push(line);
    const { coverage, ...result } = await kind({ ...stretch, faultyMs, print });
    parentPort.postMessage({ ...result, lines, coverage: coverage.entries() });
  };
  // A rejection ends the thread, which the main thread hears of.
  parentPort.on('message', (stretch) => void runStretch(stretch));
}

function options() {
  const { storm, rollouts, intakes, ...given } = flags();
  const numbers = Object.entries(given).map(([name, text]) => {
    if (/^\d+$/.test(text) && (name === 'seed' || Number(text) > 0)) return [name, Number(text)];
    return refuse(`--${name} ${text} is not a whole number${name === 'seed' ? '' : ' above 0'}`);
  });
  return { ...Object.fromEntries(numbers), storm, rollouts, intakes };
}

function flags() {
  try {
    return parseArgs({
      options: {
        seeds: { type: 'string', default: '200' },
        seed: { type: 'string', default: '1' },
        length: { type: 'string', default: '60' },
        jobs: { type: 'string', default: String(availableParallelism()) },
        storm: { type: 'boolean', default: false },
        rollouts: { type: 'boolean', default: false },
        intakes: { type: 'boolean', default: false },
      },
    }).values;
  } catch (error) {
    return refuse(
      `${error.message}; there are --seeds, --seed, --length, --jobs, --storm, --rollouts and --intakes`,
    );
  }
}

function refuse(problem) {
  console.error(problem);
  process.exit(2);
}
