/**
 * The context of a place in an HTML document: how a browser interprets text there. Pure.
 */

/** The state of the tokenizer. */
export type Reading =
  /** Between tags. */
  | 'text'
  /** In `title` and `textarea`, which have entities but no tags. */
  | 'raw text'
  | 'comment'
  /** In a tag, before the name of an attribute. */
  | 'tag'
  | 'attribute name'
  | 'after attribute name'
  | 'before attribute value'
  /** The value of an attribute without a language of its own. */
  | 'attribute value'
  | 'URL'
  /** The `content` of a `meta`, which may refresh to a URL. */
  | 'meta content'
  | 'meta URL'
  | 'srcset'
  | 'script'
  | 'script string "'
  | "script string '"
  | 'script template'
  | 'regular expression'
  | 'script comment'
  | 'script line comment'
  | 'style'
  | 'style string "'
  | "style string '"
  | 'style url("'
  | "style url('"
  | 'style url('
  | 'style comment'
  | 'style line comment';

/** How the value of an attribute ends; `none` outside of one. */
export type Delimiter = 'none' | '"' | "'" | 'space';

export type AttributeKind =
  | 'plain'
  | 'script'
  | 'script type'
  | 'style'
  | 'URL'
  | 'meta content'
  | 'srcset';

/** Elements whose content is not HTML, and `meta`, which has an attribute that may be a URL. */
export type SpecialElement = 'script' | 'style' | 'textarea' | 'title' | 'meta';

export interface Context {
  readonly reading: Reading;
  readonly delimiter: Delimiter;
  /** The part of a URL that was read already. `unclear`: it depends on a branch. */
  readonly urlPart: 'nothing' | 'path' | 'query' | 'unclear';
  /** In a script, the meaning of a slash. */
  readonly slash: 'expression' | 'division' | 'unclear';
  /** The kind of the attribute whose name was read last. */
  readonly attribute: AttributeKind;
  readonly element: SpecialElement | null;
}

export const TEXT: Context = {
  reading: 'text',
  delimiter: 'none',
  urlPart: 'nothing',
  slash: 'expression',
  attribute: 'plain',
  element: null,
};

/** The state for the value of an attribute. */
export const VALUE_OF: Readonly<Record<AttributeKind, Reading>> = {
  plain: 'attribute value',
  script: 'script',
  'script type': 'attribute value',
  style: 'style',
  URL: 'URL',
  'meta content': 'meta content',
  srcset: 'srcset',
};

/** The state for the content of an element. */
export const CONTENT_OF: Readonly<Record<SpecialElement, Reading>> = {
  script: 'script',
  style: 'style',
  textarea: 'raw text',
  title: 'raw text',
  meta: 'text',
};

/** Equal for equal contexts. */
export function contextKey(context: Context): string {
  const { attribute, delimiter, element, reading, slash, urlPart } = context;
  return [reading, delimiter, urlPart, slash, attribute, element ?? ''].join('|');
}

export function isSame(a: Context, b: Context): boolean {
  return contextKey(a) === contextKey(b);
}

/** The context of a value that begins here: what follows `<a `, `<a b` and `<a b=` without a quote. */
export function contextOfValue(context: Context): Context {
  switch (context.reading) {
    case 'tag':
      return { ...context, reading: 'attribute name' };
    case 'after attribute name':
      return { ...context, reading: 'attribute name', attribute: 'plain' };
    case 'before attribute value': {
      const reading = VALUE_OF[context.attribute];
      return { ...context, reading, delimiter: 'space', attribute: 'plain' };
    }
    default:
      return context;
  }
}

/**
 * The context after branches that end in these; null if the following text would have different
 * meanings.
 */
export function joined(a: Context, b: Context): Context | null {
  if (isSame(a, b)) return a;
  if (isSame({ ...a, urlPart: b.urlPart }, b)) return { ...a, urlPart: 'unclear' };
  if (isSame({ ...a, slash: b.slash }, b)) return { ...a, slash: 'unclear' };
  // `<p title={{ if .X }}{{ . }}{{ end }}` ends in a value or before it.
  const [c, d] = [contextOfValue(a), contextOfValue(b)];
  return isSame(a, c) && isSame(b, d) ? null : joined(c, d);
}

/** For messages: `in a URL in an attribute in double quotes`. */
export function contextText({ delimiter, reading }: Context): string {
  const place = PLACES[reading] ?? `in a ${reading}`;
  return delimiter === 'none' || reading === 'attribute value'
    ? place
    : `${place} in an attribute${QUOTES[delimiter]}`;
}

const PLACES: { readonly [R in Reading]?: string } = {
  text: 'in text',
  'raw text': 'in a title or textarea',
  'attribute name': 'in the name of an attribute',
  'after attribute name': 'after the name of an attribute',
  'before attribute value': 'before the value of an attribute',
  'attribute value': 'in the value of an attribute',
  'regular expression': 'in a regular expression of a script',
  'script template': 'in a template literal of a script',
};

const QUOTES: Readonly<Record<Delimiter, string>> = {
  none: '',
  '"': ' in double quotes',
  "'": ' in single quotes',
  space: ' without quotes',
};
