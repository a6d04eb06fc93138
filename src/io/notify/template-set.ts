/**
 * Parses and caches the template files of the applied configuration. The default templates apply unless a file
 * redefines them.
 *
 * A file with a syntax error is skipped. This build rejects such a configuration, but an earlier build may have stored
 * one in the log.
 */

import type { TemplateFile } from '../../commands/config/config.ts';
import type { Clock } from '../ports/system.ts';
import { isBlank, type Definition } from '../template/parse/ast.ts';
import { DEFAULT_TEMPLATES } from '../template/default-texts.ts';
import { DEFAULTS } from '../template/defaults.ts';
import { TemplateError } from '../template/errors.ts';
import { SUMMARY_TEMPLATES } from '../template/summary-texts.ts';
import { callsIn } from '../template/survey.ts';
import { Templates, templatesOfFile } from '../template/templates.ts';

type Definitions = ReadonlyMap<string, Definition>;

const byFile = new WeakMap<TemplateFile, Definitions>();
const byFiles = new WeakMap<readonly TemplateFile[], Templates>();
const withSummaryByFiles = new WeakMap<readonly TemplateFile[], Templates>();
const NO_FILES: readonly TemplateFile[] = [];

/**
 * Parses the files that are not cached yet. Yields after each file, so that a large set does not block the event loop.
 */
export async function prepareTemplates(
  files: readonly TemplateFile[] = [],
  clock: Pick<Clock, 'after'>,
): Promise<void> {
  for (const file of files) {
    if (byFile.has(file)) continue;
    definitionsOf(file);
    await new Promise<void>((resolve) => clock.after(0, resolve));
  }
}

export function templatesOf(files: readonly TemplateFile[] | undefined): Templates {
  if (files === undefined) return DEFAULTS;
  const known = byFiles.get(files);
  if (known !== undefined) return known;
  const defaults = DEFAULT_TEMPLATES.map((source) => templatesOfFile(source));
  const fresh = Templates.of([...defaults, ...files.map(definitionsOf)]);
  byFiles.set(files, fresh);
  return fresh;
}

/**
 * Like {@link templatesOf}, for a notification that has a summary. A file may redefine a shared part such as
 * `__subject`. Each default template that would lose that part keeps its form without the summary.
 */
export function summaryTemplatesOf(files = NO_FILES): Templates {
  const known = withSummaryByFiles.get(files);
  if (known !== undefined) return known;
  const own = files.map(definitionsOf);
  const defaults = new Map(DEFAULT_TEMPLATES.flatMap((source) => [...templatesOfFile(source)]));
  const partsOf = (definition: Definition | undefined): readonly string[] =>
    callsIn(definition?.body ?? []).flatMap(({ name }) => [name, ...partsOf(defaults.get(name))]);
  const isRedefined = (name: string): boolean =>
    own.some((definitions) => !isBlank(definitions.get(name)?.body ?? []));
  const usable = [...templatesOfFile(SUMMARY_TEMPLATES)].filter(([name, definition]) =>
    partsOf(defaults.get(name))
      .filter(isRedefined)
      .every((part) => partsOf(definition).includes(part)),
  );
  const fresh = Templates.of([defaults, new Map(usable), ...own]);
  withSummaryByFiles.set(files, fresh);
  return fresh;
}

function definitionsOf(file: TemplateFile): Definitions {
  const known = byFile.get(file);
  if (known !== undefined) return known;
  const fresh = definitionsOrNone(file);
  byFile.set(file, fresh);
  return fresh;
}

function definitionsOrNone(file: TemplateFile): Definitions {
  try {
    return templatesOfFile(file);
  } catch (error) {
    if (error instanceof TemplateError) return new Map();
    throw error;
  }
}
