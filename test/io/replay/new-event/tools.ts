/**
 * `node tools.ts DATA-DIR INCIDENT` adds the event of `ticket.ts` to the list of definitions, and changes nothing else.
 * It then runs the history tools, and prints what each of them has said as JSON.
 */

import { registerHooks } from 'node:module';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Command } from 'commander';
import type { CommandIo } from '../../../../src/io/cli/shared/command-io.ts';
import type { TimelineEvent } from '../../../../src/io/replay/timeline/timeline-event.ts';

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    if (!url.endsWith('/timeline-event.ts')) return loaded;
    const source = Buffer.from(loaded.source as string).toString();
    const listed = source.replace('const DEFINITIONS = [', '$& ticket,');
    const imported = `import { ticket } from ${JSON.stringify(import.meta.resolve('./ticket.ts'))};`;
    return { ...loaded, source: imported + listed };
  },
});

const { explainCommand } = await import('../../../../src/io/cli/history/explain.ts');
const { replayCommand } = await import('../../../../src/io/cli/history/replay.ts');
const { reportCommand } = await import('../../../../src/io/cli/history/report.ts');
const { textsOfEvent } = await import('../../../../src/io/replay/timeline/timeline-event.ts');

const [folder = '', incident = ''] = process.argv.slice(2);

async function outputOf(
  commandOf: (io: CommandIo) => Command,
  ...flags: string[]
): Promise<string> {
  const stdout = new PassThrough();
  const output = text(stdout);
  const io = { stdout, stderr: process.stderr, finish: () => undefined };
  await commandOf(io).parseAsync([folder, ...flags], { from: 'user' });
  stdout.end();
  return output;
}

const event = { what: 'ticket', labels: [], author: 'ana', ticket: 'OPS-7' };
const outputs = {
  table: await outputOf(replayCommand),
  json: await outputOf(replayCommand, '--what', 'ticket', '-o', 'jsonl'),
  explain: await outputOf(explainCommand, 'host=h3'),
  report: await outputOf(reportCommand, '-o', 'json'),
  incident: await outputOf(reportCommand, incident, '-o', 'md'),
  events: textsOfEvent(event as unknown as TimelineEvent),
};
process.stdout.write(JSON.stringify(outputs));
