/** Finds the field, the text and the button of a warning, from the parts that the server has sent. */

import { capitalized } from '#base/lib/text/capitalized.ts';
import { worded } from '#base/lib/text/form-messages.ts';
import type { ChangeWarnings } from '#service/api/definitions.ts';
import type { FormField } from '#service/api/forms.ts';
import type { FormMessage, MessageCode, Warning } from '#service/api/problems.ts';
import { sentencesOf } from '../editor/problems.ts';
import type { Path } from '../forms/values.ts';

interface WithWarnings {
  readonly warningParts?: readonly FormMessage[] | undefined;
}

interface ShownWarning {
  /** The path of the field that causes the warning. It is empty if the form has no such field. */
  readonly path: Path;
  /** The titles that lead to that field, such as `Step 2, Notify`. */
  readonly title: string;
  readonly text: string;
  /** The only remedy, if it is another value of that field. An undefined value clears the field. */
  readonly remedy?: { readonly label: string; readonly value?: string };
}

export function warningsIn(answer: WithWarnings | null | undefined): readonly FormMessage[] {
  return answer?.warningParts ?? [];
}

/** Returns the warnings of a dry run that the stored definition has too. */
export function existingIn(answer: ChangeWarnings | null): readonly FormMessage[] {
  return answer?.existingParts ?? [];
}

/** Returns each warning once. A sentence without parts stays whole. */
export function distinct(warnings: readonly Warning[]): readonly FormMessage[] {
  const all = warnings.map((each) => (typeof each === 'string' ? worded(each) : each));
  return [...new Map(all.map((each) => [each.detail, each])).values()];
}

export function withoutCodes(
  all: readonly FormMessage[],
  codes: readonly MessageCode[],
): readonly FormMessage[] {
  return all.filter(({ code }) => code === undefined || !codes.includes(code));
}

/** `form` is the form of the definition that the warning is about. Without a form, no warning has a field. */
export function warningOf(parts: FormMessage, form?: FormField): ShownWarning {
  const steps = `${parts.path}.${parts.field ?? ''}`.match(/[\w-]+/g) ?? [];
  const path: (string | number)[] = [];
  const titles: string[] = [];
  let field = form;
  for (const step of steps) {
    // An item of a list has a title only if it is a group of fields, such as a step or a channel.
    const isItem = field?.type === 'list' && field.item?.type === 'group';
    const inner = isItem ? field?.item : field?.fields?.find(({ key }) => key === step);
    if (inner === undefined) break;
    const listTitle = isItem ? titles.pop() : undefined;
    const noun = field?.noun === undefined ? listTitle : capitalized(field.noun);
    titles.push(isItem ? `${noun} ${Number(step) + 1}` : (inner.title ?? step));
    path.push(isItem ? Number(step) : step);
    field = inner;
  }
  const value = parts.remedy?.value;
  const remedy =
    value === undefined ? { label: 'Clear this field' } : { label: `Use ${value}`, value };
  return {
    path,
    // In YAML, the user finds the cause only by its key.
    title: form !== undefined && path.length === 0 ? parts.path : titles.join(', '),
    text: sentencesOf(parts),
    ...(parts.remedy && path.length > 0 && path.length === steps.length && { remedy }),
  };
}
