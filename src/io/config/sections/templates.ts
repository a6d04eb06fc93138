/**
 * The templates of a configuration: the texts of receivers, and the files that `templates` names.
 *
 * Promise: a syntax error is a problem with its line, and an undefined template is a warning, when
 * the configuration is read and not when a notification is sent.
 */

import { setImmediate } from 'node:timers/promises';
import type { TemplateFile } from '../../../commands/config.ts';
import { labelPairs, type Labels } from '../../../commands/labels.ts';
import { LIMITS } from '../../../commands/limits.ts';
import { DEFAULTS } from '../../template/defaults.ts';
import { faultOfText, firstExcess } from '../../template/alert-texts.ts';
import { placeOf } from '../../template/parse/ast.ts';
import { DEFAULT_TEMPLATES } from '../../template/default-texts.ts';
import { TemplateError } from '../../template/errors.ts';
import { surveyOf, type Survey } from '../../template/survey.ts';
import { INTEGRATIONS } from '../../notify/registry.ts';
import { Templates } from '../../template/templates.ts';
import { isFields, Scalar, type Fields, type Path, type Value } from '../../schema/tree.ts';
import { didYouMean } from '../nearest.ts';
import { pathText, type Problem } from '../problems.ts';
import type { Reader } from '../reader.ts';

/** A text of a receiver. */
export interface ReceiverText extends Pick<Problem, 'line' | 'column' | 'path'> {
  readonly text: string;
  readonly isHtml: boolean;
  /** The templates that it uses from files. */
  readonly calls: Survey['calls'];
}

const HTML_TEXT = /\.email_configs\[\d+\]\.html$/;

/** Parses the texts of all integrations that are templates. */
export function readReceiverTexts(reader: Reader): readonly ReceiverText[] {
  const texts: ReceiverText[] = [];
  const read = (value: Value, path: Path): void => {
    if (value instanceof Scalar) {
      if (!value.text.includes('{{')) return;
      const { calls: all, definitions } = surveyed(reader, value.text, path);
      const calls = all.filter((call) => !definitions.has(call.name));
      const place = { ...reader.placeOf(path), path: pathText(path) };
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

/** The items of a list that are maps; other values are reported elsewhere. */
function itemsOf(value: Value | undefined, path: Path): readonly (readonly [Fields, Path])[] {
  if (!Array.isArray(value)) return [];
  return (value as readonly Value[]).flatMap((item, i) =>
    isFields(item) ? [[item, [...path, i]] as const] : [],
  );
}

const NOTHING: Survey = { definitions: new Map(), calls: [] };

function surveyed(reader: Reader, text: string, path: Path): Survey {
  try {
    return surveyOf({ name: '', text });
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    const { line, column } = error.place;
    reader.problem(path, `is not a template: ${error.reason}, at ${line}:${column} of the text`);
    return NOTHING;
  }
}

/** A label that is no template is left out when it is rendered; earlier builds took any text. */
export function warnOfRouteLabel(reader: Reader, text: string, path: Path): void {
  if (!text.includes('{{')) return;
  try {
    const { calls, definitions } = surveyOf({ name: '', text });
    const call = calls.find(({ name }) => !definitions.has(name) && !DEFAULTS.has(name));
    if (call === undefined || !reader.isDefinition) return;
    const message = `calls the template "${call.name}", and is left out: a route of the API cannot use template files`;
    reader.warning(path, message, 'write the text of the template here');
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    reader.warning(path, `is not a template, and is left out: ${error.reason}`);
  }
}

/** Renders the annotations of the check or heartbeat at `path` once, with the labels that it sets itself. */
export function checkAnnotations(
  reader: Reader,
  { annotations, labels }: { readonly annotations: Labels; readonly labels: Labels },
  path: Path,
): void {
  // The limit on their number is reported when the command is made.
  if (annotations.length > 2 * LIMITS.labelsPerAlert) return;
  const excess = firstExcess({ annotations, labels, value: 0 });
  if (excess !== null) {
    const hint = 'repeat less in the templates, or use shorter labels';
    reader.overBudget([...path, 'annotations', excess.name], excess.reason, hint);
    return;
  }
  for (const [name, text] of labelPairs(annotations)) {
    const fault = faultOfText(text);
    if (fault === null) continue;
    const message = `is not a template, and is sent as text: ${fault}`;
    reader.warning([...path, 'annotations', name], message);
  }
}

export interface FoundInFiles {
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}

/** Each receiver of the API is checked against the same files. */
const surveyByFile = new WeakMap<TemplateFile, Survey>();

/** Parses the files of templates. `file` is the configuration that has `texts`. */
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
    // A large set takes as long as many heartbeat intervals, so the event loop gets turns in
    // between.
    await setImmediate();
    try {
      const survey = surveyOf(source);
      surveyByFile.set(source, survey);
      surveys.push(survey);
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      problems.push({ ...error.place, path: '', message: error.reason, hint: '' });
    }
  }
  // The definitions of a broken file are unknown.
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
    ...placeOf(call),
    path: '',
    ...missing(call.name),
  }));
  return [...ofTexts, ...ofFiles];
}

/** Positions of mails in which no value is safe. */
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
