/**
 * `tocsin definition preview` shows what the checks of a file would have done in the past. Each check is previewed
 * separately.
 */

import { EXIT, type ExitCode } from '#base/exit.ts';
import { printable } from '#base/lib/text/characters.ts';
import { counted } from '#base/lib/text/counted.ts';
import { warningSentences } from '#base/lib/text/form-messages.ts';
import { offsetText } from '#base/lib/time/time-text.ts';
import { offsetAt } from '#base/lib/time/zone.ts';
import { REFERRED_KINDS } from '#commands/config/definitions.ts';
import { labelsFrom, labelsText } from '#commands/labels.ts';
import { parseRange, type WrittenRange } from '#replay/reader/written-range.ts';
import { PREVIEW_OPERATIONS, type Preview } from '#service/api/preview.ts';
import { ask, printFailure, type NodeFlags } from '../shared/ask-node.ts';
import type { Terminals } from '../shared/command-io.ts';
import { barOn } from '../shared/progress-bar.ts';
import { Output } from '../shared/render-output.ts';
import {
  cellLines,
  tableLines,
  terminalLines,
  terminalWidth,
  type Column,
  type Format,
} from '../shared/render-table.ts';
import { withLocalTimes } from '../shared/time-flags.ts';
import { readDefinitionFile } from './definition-file.ts';

export interface PreviewFlags extends NodeFlags {
  readonly from: string;
  readonly to?: string;
  readonly inputZone?: string;
  readonly output: Format;
}

type Named = Preview & { readonly name: string };

const COLUMNS: readonly Column<Preview['alerts'][number]>[] = [
  { title: 'STARTS', text: ({ startsAt }) => startsAt },
  { title: 'ENDS', text: ({ endsAt }) => endsAt ?? '' },
  { title: 'VALUE', text: ({ value }) => String(value ?? '') },
  { title: 'LABELS', text: ({ labels }) => labelsText(labelsFrom(Object.entries(labels))) },
];

export async function previewDefinitions(
  file: string,
  flags: PreviewFlags,
  io: Terminals,
): Promise<ExitCode> {
  const stderr = new Output(io.stderr);
  const read = await readDefinitionFile(file);
  if (!read.ok) return stderr.lines(read.problems).then(() => EXIT.refused);
  await stderr.lines(read.warnings);
  const itemsOf = (wanted: string) => read.items.filter(({ kind }) => kind === wanted);
  if (itemsOf('checks').length === 0) {
    const message = `${file} has no checks: only those can be previewed`;
    return printFailure({ exit: EXIT.refused, message }, io);
  }
  const assumed = REFERRED_KINDS.map(
    (kind) => [kind, itemsOf(kind).map(({ definition }) => definition)] as const,
  );
  const { from, to } = rangeForNode(flags);
  const previews: Named[] = [];
  for (const { definition: check, located, name } of itemsOf('checks')) {
    const body = { check, from, to, ...Object.fromEntries(assumed) };
    const asked = await barOn(io.stderr).during(
      () => ask(PREVIEW_OPERATIONS.check, { body, isRead: true, readsHistory: true }, flags),
      () => ({ text: `previewing ${name}` }),
    );
    if (!asked.ok) {
      // Only an error about the check has `problems`.
      if (asked.problems === undefined) return printFailure(asked, io);
      const details = asked.problems.map(({ detail }) => detail).join('; ');
      await stderr.lines([located(details, asked.problems[0]?.path ?? '')]);
      return EXIT.refused;
    }
    await stderr.lines(
      warningSentences(asked.value).map((each) => printable(`note: ${name}: ${each}`)),
    );
    previews.push({ name, ...asked.value });
  }
  await new Output(io.stdout).lines(linesOf(withLocalTimes(previews, flags), flags.output));
  return EXIT.ok;
}

/** A node reads times in UTC, so with `--tz` they are converted here. The node reports a range that is invalid. */
function rangeForNode({ from, inputZone: tz, to }: PreviewFlags): {
  readonly from: string;
  readonly to: string | undefined;
} {
  const read = tz === undefined ? null : parseRange({ from, to }, { now: Date.now(), zone: tz });
  if (!read?.ok) return { from, to };
  const textOf = (point: WrittenRange['to'], text?: string): string | undefined => {
    if (point?.kind === 'time') return `@${point.at}ms`;
    // Only the node knows the day of this end, so a time of day gets the present offset of the zone.
    if (point?.kind === 'next' && text !== undefined && /(?:^| )[\d:.]+(?: ?[ap]m)?$/i.test(text))
      return text + offsetText(offsetAt(Date.now(), tz ?? 'UTC'));
    return point === null ? undefined : text;
  };
  return { from: textOf(read.value.range.from, from) ?? from, to: textOf(read.value.range.to, to) };
}

function linesOf(checks: readonly Named[], format: Format): readonly string[] {
  const alerts = checks.flatMap((each) => each.alerts);
  switch (format) {
    case 'json': {
      const notifications = new Map<string, number>();
      for (const [name, count] of checks.flatMap((each) => Object.entries(each.notifications))) {
        notifications.set(name, (notifications.get(name) ?? 0) + count);
      }
      const document = {
        schema: 'tocsin.preview/1',
        series: checks.reduce((sum, { series }) => sum + series, 0),
        alerts,
        notifications: Object.fromEntries(notifications),
        checks: checks.map((each) => ({
          ...each,
          alerts: each.alerts.length,
          warnings: warningSentences(each),
          warningParts: undefined,
        })),
      };
      return [JSON.stringify(document, null, 2)];
    }
    case 'jsonl':
      return alerts.map((each) => JSON.stringify(each));
    case 'csv':
    case 'md':
      return cellLines(COLUMNS, alerts, format);
    case 'table':
    case 'wide':
      return checks.flatMap((each, i) => [...(i === 0 ? [] : ['']), ...reportOf(each, format)]);
  }
}

function reportOf(preview: Named, format: 'table' | 'wide'): readonly string[] {
  const { alerts, from, name, notifications, series, to } = preview;
  const counts = `${counted(series, 'series', 'series')}, ${counted(alerts.length, 'alert')}`;
  const sent = Object.entries(notifications).map(([receiver, count]) => `${count} to ${receiver}`);
  const table =
    format === 'wide'
      ? tableLines(COLUMNS, alerts)
      : terminalLines(COLUMNS, alerts, terminalWidth());
  return [
    printable(`${name}: ${counts} from ${from} to ${to}`),
    printable(`notifications: ${sent.join(', ') || 'none'}`),
    ...(alerts.length === 0 ? [] : table),
  ];
}
