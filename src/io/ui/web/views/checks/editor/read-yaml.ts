/**
 * The text of the editor as a definition. Loaded with the first key in the text, because the parser is large.
 *
 * Promise: as in the file, a scalar becomes a number only if that changes no text: `007` remains `007`.
 */

import { isPair, isScalar, parseDocument, visit } from 'yaml';
import {
  leadingSignProblem,
  QUOTES_HINT,
  yamlLosses,
} from '../../../../../lib/text/yaml-losses.ts';
import { isMap, type Definition } from '../words.ts';

type ReadText = { readonly definition: Definition } | { readonly problem: string };

const THRESHOLDS: readonly unknown[] = ['above', 'below', 'outside', 'recover'];

/** Takes the keys of an item, the item of a list, or the section `kind` with one item. */
export function readYaml(text: string, kind: string): ReadText {
  const document = parseDocument(text, { merge: true, stringKeys: true });
  const [error] = document.errors;
  if (error !== undefined) {
    const line = error.linePos?.[0].line ?? 1;
    const message = leadingSignProblem(text.split('\n')[line - 1] ?? '');
    if (message !== null) return { problem: `Line ${line}: ${message}; ${QUOTES_HINT}.` };
    return { problem: `${error.message.split(/:?\n/)[0]}.` };
  }
  // The editor has no place for warnings, and what YAML drops here is gone after saving.
  const [loss] = yamlLosses(text, document.contents);
  if (loss !== undefined) {
    const line = text.slice(0, loss.at).split('\n').length;
    return { problem: `Line ${line}: ${loss.message}; ${loss.hint}.` };
  }
  visit(document, {
    Scalar(_, node, path) {
      const { source = '', value } = node;
      if (typeof value !== 'number' || JSON.stringify(value) === source) return;
      const keys = path.filter(isPair).map(({ key }) => (isScalar(key) ? key.value : null));
      const isThreshold = THRESHOLDS.includes(keys.find((key) => key !== kind));
      if (!isThreshold || !Number.isFinite(value)) node.value = source;
    },
  });
  let value: unknown;
  try {
    value = JSON.parse(JSON.stringify(document.toJS()));
  } catch {
    return {
      problem:
        'An alias is unknown, refers to itself, or is used too often. Put a value that begins with * in single quotes.',
    };
  }
  if (isMap(value) && Object.keys(value).join() === kind) value = value[kind];
  if (Array.isArray(value) && value.length === 1) value = value[0];
  return isMap(value)
    ? { definition: value }
    : { problem: 'Write the keys of one definition, such as name: example.' };
}
