/**
 * Parses and caches the template files of the applied configuration. The default templates apply unless a file
 * redefines them.
 *
 * A file with a syntax error is skipped. This build rejects such a configuration, but an earlier build may have stored
 * one in the log.
 */

import { onFirstUse } from '#base/lib/on-first-use.ts';
import type { Clock } from '#base/ports/system.ts';
import { DEFAULT_TEMPLATES } from '#base/template/default-texts.ts';
import { defaultTemplates } from '#base/template/defaults.ts';
import { TemplateError } from '#base/template/errors.ts';
import { isBlank, type Definition } from '#base/template/parse/ast.ts';
import { summaryTemplates } from '#base/template/summary-texts.ts';
import { callsIn } from '#base/template/survey.ts';
import { Templates, templatesOfFile } from '#base/template/templates.ts';
import type { TemplateFile } from '#commands/config/config.ts';

type Definitions = ReadonlyMap<string, Definition>;

const byFile = new WeakMap<TemplateFile, Definitions>();
const byFiles = new WeakMap<readonly TemplateFile[], Templates>();
const withSummaryByFiles = new WeakMap<readonly TemplateFile[], Templates>();
const NO_FILES: readonly TemplateFile[] = [];

/**
 * Maps a shared part to the part that Tocsin's texts call in its place. If a file redefines the shared part,
 * that definition applies to both.
 */
const STAND_INS: Readonly<Record<string, string>> = {
  __alertmanager: '__product',
  __alertmanagerURL: '__incidentURL',
  __email_alerts: '__email_details',
  __text_alert_list: '__text_details',
};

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
  if (files === undefined) return defaultTemplates();
  const known = byFiles.get(files);
  if (known !== undefined) return known;
  const defaults = DEFAULT_TEMPLATES.map((source) => templatesOfFile(source));
  const fresh = Templates.of([...defaults, ...standInsOf(files), ...files.map(definitionsOf)]);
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
  const defaults = defaultDefinitions();
  const source = summaryTemplates((part) => isRedefined(files, part));
  const usable = [...templatesOfFile(source)].filter(([name, definition]) =>
    partsOf(defaults.get(name))
      .filter((part) => isRedefined(files, part))
      .every((part) => partsOf(definition).includes(STAND_INS[part] ?? part)),
  );
  const own = [...standInsOf(files), ...files.map(definitionsOf)];
  const fresh = Templates.of([defaults, new Map(usable), ...own]);
  withSummaryByFiles.set(files, fresh);
  return fresh;
}

/** Whether a setting only calls a default template, and no file redefines that template or any of its parts. */
export function callsOnlyDefault(setting: string, files = NO_FILES): boolean {
  const [, name = ''] = /^\{\{-? *template +"([\w.]+)" +\. *-?\}\}$/.exec(setting.trim()) ?? [];
  const definition = defaultDefinitions().get(name);
  if (definition === undefined) return false;
  return ![name, ...partsOf(definition)].some((each) => isRedefined(files, each));
}

const defaultDefinitions = onFirstUse(
  (): Definitions => new Map(DEFAULT_TEMPLATES.flatMap((source) => [...templatesOfFile(source)])),
);

/** Returns the names of the default templates that a definition calls, directly or not. */
function partsOf(definition: Definition | undefined): readonly string[] {
  return callsIn(definition?.body ?? []).flatMap(({ name }) => [
    name,
    ...partsOf(defaultDefinitions().get(name)),
  ]);
}

function isRedefined(files: readonly TemplateFile[], name: string): boolean {
  return files.some((file) => !isBlank(definitionsOf(file).get(name)?.body ?? []));
}

/** Returns the definitions that make each of the {@link STAND_INS} call its shared part, if a file redefines that part. */
function standInsOf(files: readonly TemplateFile[]): readonly Definitions[] {
  return Object.entries(STAND_INS)
    .filter(([part]) => isRedefined(files, part))
    .map(([part, standIn]) =>
      templatesOfFile({
        name: 'email.tmpl',
        text: `{{ define "${standIn}" }}{{ template "${part}" . }}{{ end }}`,
      }),
    );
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
