/** Asks all questions of one installation, checks the answers, and measures their processor time. */

import type { Installation } from '../../src/io/tools/sample/installation.ts';
import { copyInstallation } from '../aged/cache.ts';
import { cpuSeconds, inScratch, percentile, progress } from '../cluster/process.ts';
import { runTool } from '../record/tool.ts';
import {
  routeQuestions,
  toolQuestions,
  type Question,
  type RouteQuestion,
  type ToolQuestion,
} from './questions.ts';
import { withNode, type RunningNode } from './running-node.ts';

export interface Cost extends Question {
  /** The median processor seconds, without `baselineSeconds`. NaN if an answer was wrong. */
  readonly seconds: number;
  /** The processor seconds of a tool's baseline; 0 for a route. */
  readonly baselineSeconds: number;
}

interface Answer extends Pick<Cost, 'baselineSeconds' | 'seconds'> {
  readonly text: string;
  /** Why the request or the tool has failed; null if it has not. */
  readonly failure: string | null;
}

/** Returns the cost of each question, always in the same order. Each question is asked `rounds` times. */
export function costsOf(cached: Installation, rounds: number): Promise<readonly Cost[]> {
  return inScratch(async (folder) => {
    const copy = await copyInstallation(cached, `${folder}/aged`);
    const costs: Cost[] = [];
    // The tools come first, while the log still ends where the ledger ends.
    for (const question of toolQuestions(copy))
      costs.push(await costOf(question, rounds, () => askTool(question)));
    await withNode(copy, async (node) => {
      // The first query starts the history thread, which the targets exclude.
      await askNode(node, { path: 'history/timeline?from=-1s' });
      for (const question of routeQuestions(copy.ledger))
        costs.push(await routeCostOf(node, question, rounds));
    });
    return costs;
  });
}

/** Returns the median cost of a question to a node. */
export function routeCostOf(
  node: RunningNode,
  question: RouteQuestion,
  rounds: number,
): Promise<Cost> {
  return costOf(question, rounds, () => askNode(node, question));
}

async function costOf(
  question: Question,
  rounds: number,
  ask: () => Promise<Answer>,
): Promise<Cost> {
  progress(question.what);
  const answers: Answer[] = [];
  while (answers.length < rounds) {
    const answer = await ask();
    const missing = question.shows.filter((each) => !answer.text.includes(each));
    if (answer.failure !== null || missing.length > 0) {
      progress(`  ${answer.failure ?? `the answer lacks ${missing.join(', ')}`}`);
      return { ...question, seconds: NaN, baselineSeconds: answer.baselineSeconds };
    }
    answers.push(answer);
  }
  const median = (key: 'baselineSeconds' | 'seconds'): number =>
    percentile(
      answers.map((each) => each[key]),
      0.5,
    );
  return { ...question, seconds: median('seconds'), baselineSeconds: median('baselineSeconds') };
}

async function askTool({ args, baseline }: ToolQuestion): Promise<Answer> {
  const output: Buffer[] = [];
  const run = await runTool(args, (bytes) => output.push(bytes));
  const baselineSeconds = (await runTool(baseline)).cpuSeconds;
  return {
    text: Buffer.concat(output).toString(),
    failure: run.exit === 0 ? null : `exit code ${run.exit}: ${run.said}`,
    seconds: Math.max(0, run.cpuSeconds - baselineSeconds),
    baselineSeconds,
  };
}

export async function askNode(
  { child, url }: RunningNode,
  { body, path }: Pick<RouteQuestion, 'body' | 'path'>,
): Promise<Answer> {
  const headers = { 'content-type': 'application/json' };
  const post = body && { method: 'POST', headers, body: JSON.stringify(body) };
  const before = cpuSeconds(child);
  const response = await fetch(`${url}/tocsin/v1/${path}`, post);
  const text = await response.text();
  const failure = response.ok ? null : `status ${response.status}: ${text}`;
  return { text, failure, seconds: cpuSeconds(child) - before, baselineSeconds: 0 };
}
