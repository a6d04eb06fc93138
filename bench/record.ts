/**
 * `npm run bench -- record [--only=weeks,entries,storm] [--share=N] [--keep=FOLDER]` measures the history tools on
 * recordings of production size.
 *
 * Each line of output is one run of the real program, with its elapsed time, processor time and peak memory.
 * `--share=10` makes the recordings a tenth as large. `--keep` leaves them in a folder, from which the next run reuses
 * them.
 */

import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { inScratch, progress } from './cluster/process.ts';
import { BUSY_AT, STORM_OVER_AT, writeEntries, writeStorm, writeWeeks } from './record/stores.ts';
import { runTool, type ToolFigures } from './record/tool.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: 'weeks,entries,storm' },
    share: { type: 'string', default: '1' },
    keep: { type: 'string' },
  },
});

interface Measured {
  readonly what: string;
  readonly target: string;
  readonly args: readonly string[];
}

interface Case {
  readonly write: (folder: string, share: number) => Promise<void>;
  readonly runs: (folder: string, share: number) => readonly Measured[];
}

const MINUTE_MS = 60_000;
const ENTRIES = 3_000_000;
const BUSY_READINGS = 20_000_000;
const ALERTS = 718_000;

const stormFrom = new Date(STORM_OVER_AT + MINUTE_MS / 2).toISOString();
const STORM = ['--from', stormFrom];

const CASES: Readonly<Record<string, Case>> = {
  weeks: {
    write: (folder, share) => writeWeeks(folder, BUSY_READINGS / share),
    // The end of the busy hour is the furthest from what came before it.
    runs: (folder) =>
      [9, 29, 54].map((minute) => {
        const at = BUSY_AT + minute * MINUTE_MS;
        const [from, to] = [at, at + 5 * MINUTE_MS].map((each) => new Date(each).toISOString());
        return {
          what: `five minutes of two weeks, from minute ${minute} of a busy hour`,
          target: 'first line ≤ 5 s',
          args: ['replay', folder, '--from', from ?? '', '--to', to ?? ''],
        };
      }),
  },
  entries: {
    write: (folder, share) => writeEntries(folder, ENTRIES / share),
    runs: (folder, share) => [
      {
        what: `replay of ${counted(ENTRIES / share)} entries with ${counted((10 * ENTRIES) / share)} readings`,
        target: '≤ 90 s, ≤ 400 MB',
        args: ['replay', folder],
      },
    ],
  },
  storm: {
    write: (folder, share) => writeStorm(folder, ALERTS / share),
    runs: (folder, share) =>
      [
        ['replay', folder, ...STORM],
        ['explain', '{series="servers.web-2.cpu"}', '--data-dir', folder, ...STORM],
        ['noise', folder, ...STORM],
        ['report', folder, ...STORM, '-o', 'md'],
        ['snapshot', 'show', folder, 'latest'],
        ['what-if', '--without', 'receiver:team', folder, ...STORM],
      ].map((args) => {
        const tool = args.slice(0, args.indexOf(folder)).join(' ');
        return { what: `${tool}, ${counted(ALERTS / share)} alerts fire`, target: 'linear', args };
      }),
  },
};

freezeStates(false);
const share = Number(values.share);
if (!(share >= 1)) throw new RangeError('--share is a number from 1 on');
const { keep } = values;
if (keep === undefined) await inScratch(measureAll);
else await measureAll(keep);

async function measureAll(folder: string): Promise<void> {
  console.log('WHAT · TARGET · SECONDS · FIRST LINE · PROCESSOR UP TO IT · PROCESSOR · MB');
  for (const name of values.only.split(',')) {
    const measured = CASES[name];
    if (measured === undefined) throw new Error(`there are ${Object.keys(CASES).join(', ')}`);
    const record = path.join(folder, `${name}-${share}`);
    if (!existsSync(record)) {
      progress(`writing ${record}`);
      await mkdir(record, { recursive: true });
      await measured.write(record, share);
    }
    for (const run of measured.runs(record, share)) report(run, await runTool(run.args));
  }
}

function counted(count: number): string {
  return Math.round(count).toLocaleString('en-US');
}

function report({ target, what }: Measured, figures: ToolFigures): void {
  const { cpuSeconds, exit, firstLineCpuSeconds, firstLineSeconds, peakMb, said, seconds } =
    figures;
  const times = [seconds, firstLineSeconds, firstLineCpuSeconds, cpuSeconds];
  const shown = times.map((each) => `${each.toFixed(1)} s`);
  console.log([what, target, ...shown, `${peakMb.toFixed(0)} MB`].join(' · '));
  console.log(JSON.stringify({ bench: 'record', share, what, target, ...figures }));
  // A what-if ends with 1 where something would differ.
  if (exit <= 1) return;
  progress(`it ended with ${exit}: ${said}`);
  process.exitCode = 1;
}
