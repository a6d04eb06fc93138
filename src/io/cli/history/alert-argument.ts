/** Turns the argument `alert` of a history tool, which may be any words from a page or a list, into a selector. */

import { Argument, InvalidArgumentError } from 'commander';
import { EXIT, type ExitCode } from '#base/exit.ts';
import { printable } from '#base/lib/text/characters.ts';
import { shellQuoted } from '#base/lib/text/text.ts';
import { AlertSearch, SELECTORS_MAX } from '#replay/reader/alert-search.ts';
import { findingsOf } from '#replay/reader/findings.ts';
import type { Range } from '#replay/recording/point.ts';
import type { Recording } from '#replay/recording/recording.ts';
import { isSelector, parseAlertQuery } from '#replay/timeline/alert-filter.ts';
import type { Terminal } from '../shared/command-io.ts';
import { Output } from '../shared/render-output.ts';
import { sentenceOf } from './range-options.ts';
import { Progress } from './replay-progress.ts';
import { closingLines, exitOf } from './replay-summary.ts';

export const ALERT_FORMS =
  'its name, series, host, title, summary or fingerprint, or matchers such as alertname=HighCpu,host=~"web-.*"';

export function alertArgument(): Argument {
  return new Argument('[alert]', `show only this alert: ${ALERT_FORMS}`).argParser((text) => {
    const query = parseAlertQuery(text);
    if (query.ok || !isSelector(text)) return text;
    throw new InvalidArgumentError(sentenceOf(query));
  });
}

interface Searched {
  /** The matchers or the fingerprint that the words stand for. Null if they fit no alert or several alerts. */
  readonly selector: string | null;
  /** The lines that say which selector was taken, or which selectors the user can choose from. */
  readonly lines: readonly string[];
  readonly findings: ReturnType<typeof findingsOf>;
}

export async function searchAlert(
  text: string,
  recording: Recording,
  range: Range,
  stderr: Terminal,
): Promise<Searched> {
  const search = new AlertSearch(text);
  const progress = new Progress(stderr, recording, range.to);
  const reader = await search.read(recording, { range, onProgress: (at) => progress.at(at) });
  progress.clear();
  const findings = findingsOf(reader);
  if (search.isName) return { selector: `alertname=${JSON.stringify(text)}`, lines: [], findings };
  const found = [...(search.whole.size > 0 ? search.whole : search.partial)].reverse();
  const selector = search.whole.size === 1 ? (found[0]?.[0] ?? null) : null;
  if (selector !== null)
    return { selector, lines: [`note: "${text}" was taken as ${selector}`], findings };
  const which = found.length === SELECTORS_MAX ? 'The newest alerts' : 'These alerts';
  const lines = found.map(([each, title]) => `  ${shellQuoted(each)}  ${title}`).map(printable);
  const heading = `${which} match these words. To choose, give the first column as the alert:`;
  return { selector, lines: lines.length === 0 ? [] : [heading, ...lines], findings };
}

/** Returns the selector for the argument `text`. If there is none, prints why, and returns the exit code. */
export async function selectorOf(
  text: string,
  recording: Recording,
  range: Range,
  stderr: Terminal,
): Promise<string | ExitCode> {
  if (isSelector(text)) return text;
  const { findings, lines, selector } = await searchAlert(text, recording, range, stderr);
  const error = `error: no alert of this range has the name "${text}"`;
  const said =
    selector === null
      ? [error, ...lines, ...closingLines(findings, 0, { isVerbose: false })]
      : lines;
  await new Output(stderr).lines(said);
  return selector ?? (exitOf(findings) || EXIT.refused);
}
