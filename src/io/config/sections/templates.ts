/**
 * Validates the templates of a configuration: in the settings of receivers, in labels and annotations, and in the files
 * that `templates` names.
 *
 * Mistakes are found when the configuration is read, and not only when a notification is sent. A syntax error in a
 * receiver or a file is a problem, and a call of an undefined template is a warning.
 */

import { setImmediate } from 'node:timers/promises';
import { isFields, Scalar, type Fields, type Path, type Value } from '#base/schema/tree.ts';
import { annotationErrorOf, firstExcess } from '#base/template/alert-texts.ts';
import { DEFAULT_TEMPLATES } from '#base/template/default-texts.ts';
import { defaultTemplates } from '#base/template/defaults.ts';
import { TemplateError } from '#base/template/errors.ts';
import { positionOf } from '#base/template/parse/ast.ts';
import { surveyOf, type Survey } from '#base/template/survey.ts';
import { Templates } from '#base/template/templates.ts';
import type { TemplateFile } from '#commands/config/config.ts';
import { labelPairs, type Labels } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { INTEGRATIONS } from '#connectors/notify/registry.ts';
import { didYouMean } from '../nearest.ts';
import { pathText, type Problem } from '../problems.ts';
import type { Reader } from '../reader.ts';

/** A setting of a receiver that is a template, with its position in the file. */
export interface ReceiverText extends Pick<Problem, 'line' | 'column' | 'path'> {
  readonly text: string;
  readonly isHtml: boolean;
  /** The templates that the text calls and does not define itself. */
  readonly calls: Survey['calls'];
}

const HTML_TEXT = /\.email_configs\[\d+\]\.html$/;

/** Parses and returns every setting of an integration that is a template. Syntax errors are reported to `reader`. */
export function readReceiverTexts(reader: Reader): readonly ReceiverText[] {
  const texts: ReceiverText[] = [];
  const read = (value: Value, path: Path): void => {
    if (value instanceof Scalar) {
      if (!value.text.includes('{{')) return;
      const { calls: all, definitions } = surveyTemplate(reader, value.text, path);
      const calls = all.filter((call) => !definitions.has(call.name));
      const place = { ...reader.positionOf(path), path: pathText(path) };
      texts.push({ ...place, text: value.text, isHtml: HTML_TEXT.test(place.path), calls });
    } else if (isFields(value)) {
      for (const [key, inner] of Object.entries(value)) read(inner, [...path, key]);
    } else if (value !== null) {
      for (const [i, inner] of value.entries()) read(inner, [...path, i]);
    }
  };
  const receivers = ['receivers', 'people'].flatMap((key) => itemsOf(reader.sections[key], [key]));
  for (const [receiver, at] of receivers) {
    for (const { schema } of INTEGRATIONS) {
      const list = `${schema.type}_configs`;
      for (const [item, path] of itemsOf(receiver[list], [...at, list])) {
        for (const [key, value] of Object.entries(item)) {
          const isPlain = key === 'http_config' || schema.plainKeys.includes(key);
          if (!isPlain) read(value, [...path, key]);
        }
      }
    }
  }
  return texts;
}

/** Returns the items of a list that are maps. The reader of the receivers reports all other values. */
function itemsOf(value: Value | undefined, path: Path): readonly (readonly [Fields, Path])[] {
  if (!Array.isArray(value)) return [];
  return (value as readonly Value[]).flatMap((item, i) =>
    isFields(item) ? [[item, [...path, i]] as const] : [],
  );
}

const NOTHING: Survey = { definitions: new Map(), calls: [] };

function surveyTemplate(reader: Reader, text: string, path: Path): Survey {
  try {
    return surveyOf({ name: '', text });
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    const { line, column } = error.position;
    reader.problem(path, `is not a template: ${error.reason}, at ${line}:${column} of the text`);
    return NOTHING;
  }
}

/** Validates a template of an intake, which is rendered over the body of a request and knows no template files. */
export function checkBodyTemplate(reader: Reader, text: string, path: Path): void {
  if (!text.includes('{{')) return;
  const { calls, definitions } = surveyTemplate(reader, text, path);
  const call = calls.find(({ name }) => !definitions.has(name));
  if (call === undefined) return;
  const message = `calls the template "${call.name}", but an intake cannot use template files`;
  reader.problem(path, message, 'write the text of the template here');
}

/**
 * Warns if the label of a route is not a valid template; the label is then left out of notifications. It is not an
 * error, because stored configurations may have any string there.
 */
export function warnOfRouteLabel(reader: Reader, text: string, path: Path): void {
  if (!text.includes('{{')) return;
  try {
    const { calls, definitions } = surveyOf({ name: '', text });
    const call = calls.find(({ name }) => !definitions.has(name) && !defaultTemplates().has(name));
    if (call === undefined || !reader.isDefinition) return;
    const message = `calls the template "${call.name}", and is left out: a route of the API cannot use template files`;
    reader.warning(path, message, 'write the text of the template here');
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    reader.warning(path, `is not a template, and is left out: ${error.reason}`);
  }
}

/**
 * Warns of annotations that are invalid templates, and reports annotations that cost too much to render. They are
 * rendered once, with the fixed labels of the check or heartbeat at `path`.
 */
export function checkAnnotations(
  reader: Reader,
  { annotations, labels }: { readonly annotations: Labels; readonly labels: Labels },
  path: Path,
): void {
  // Too many annotations are reported later, when the command is encoded.
  if (annotations.length > 2 * LIMITS.labelsPerAlert) return;
  const excess = firstExcess({ annotations, labels, value: 0 });
  if (excess !== null) {
    const hint = 'repeat less in the templates, or use shorter labels';
    reader.overBudget([...path, 'annotations', excess.name], excess.reason, hint);
    return;
  }
  for (const [name, text] of labelPairs(annotations)) {
    const fault = annotationErrorOf(text);
    if (fault === null) continue;
    const message = `is not a template, and is sent as text: ${fault}`;
    reader.warning([...path, 'annotations', name], message);
  }
}

export interface FoundInFiles {
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/**
 * Caches the result of parsing each template file, because every receiver from the API is checked against the same
 * files.
 */
const surveyByFile = new WeakMap<TemplateFile, Survey>();

/**
 * Parses the template files, and checks that every template that they or `texts` call is defined. `file` is the path of
 * the configuration that `texts` come from.
 */
export async function checkTemplateFiles(
  files: readonly TemplateFile[],
  texts: readonly ReceiverText[],
  file: string,
): Promise<FoundInFiles> {
  const problems: Problem[] = [];
  const surveys: Survey[] = [];
  for (const source of [...DEFAULT_TEMPLATES, ...files]) {
    const known = surveyByFile.get(source);
    if (known !== undefined) {
      surveys.push(known);
      continue;
    }
    // Yield to the event loop between files. Parsing a large set of files can take as long as many Raft heartbeat
    // intervals.
    await setImmediate();
    try {
      const survey = surveyOf(source);
      surveyByFile.set(source, survey);
      surveys.push(survey);
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      problems.push({ ...error.position, path: '', message: error.reason, hint: '' });
    }
  }
  // Do not look for undefined templates, because a broken file may define them.
  if (problems.length > 0) return { problems, warnings: [] };
  const warnings = undefinedTemplates(surveys, texts, file);
  return warnings.length > 0
    ? { problems, warnings }
    : { problems: unsafeHtml(surveys, texts, file), warnings };
}

function undefinedTemplates(
  surveys: readonly Survey[],
  texts: readonly ReceiverText[],
  file: string,
): readonly Problem[] {
  const defined = new Set(surveys.flatMap(({ definitions }) => [...definitions.keys()]));
  const missing = (name: string): Pick<Problem, 'message' | 'hint'> => ({
    message: `calls the template "${name}", which no file defines`,
    hint: didYouMean(name, [...defined]) || 'add its file to templates',
  });
  const undefinedIn = (some: Survey['calls']) => some.filter(({ name }) => !defined.has(name));
  const ofTexts = texts.flatMap(({ calls, line, column, path }) =>
    undefinedIn(calls).map(({ name }) => ({ file, line, column, path, ...missing(name) })),
  );
  const ofFiles = undefinedIn(surveys.flatMap(({ calls }) => calls)).map((call) => ({
    ...positionOf(call),
    path: '',
    ...missing(call.name),
  }));
  return [...ofTexts, ...ofFiles];
}

/**
 * Returns a problem for each HTML mail template that inserts a value at a position where it cannot be escaped safely.
 */
function unsafeHtml(
  surveys: readonly Survey[],
  texts: readonly ReceiverText[],
  file: string,
): readonly Problem[] {
  const templates = Templates.of(surveys.map(({ definitions }) => definitions));
  return texts.flatMap(({ text, isHtml, line, column, path }) => {
    try {
      if (isHtml) templates.prepareHtml(text);
      return [];
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      const message = `cannot be made safe HTML: ${error.message}`;
      return [{ file, line, column, path, message, hint: '' }];
    }
  });
}
