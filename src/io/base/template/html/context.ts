/**
 * Describes the context at a position in an HTML document, which determines how a browser interprets text there. Pure.
 */

/** The state of the tokenizer. */
export type TokenizerState =
  /** Between tags. */
  | 'text'
  /** Inside `title` or `textarea`, whose content may have entities but no tags. */
  | 'raw text'
  | 'comment'
  /** In a tag, before the name of an attribute. */
  | 'tag'
  | 'attribute name'
  | 'after attribute name'
  | 'before attribute value'
  /** Inside the value of an attribute that holds plain text. */
  | 'attribute value'
  | 'URL'
  /** Inside the `content` attribute of a `meta` element, which may redirect to a URL. */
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

/** What ends the current attribute value. `none` means that the position is outside any attribute value. */
export type Delimiter = 'none' | '"' | "'" | 'space';

export type AttributeKind =
  | 'plain'
  | 'script'
  | 'script type'
  | 'style'
  | 'URL'
  | 'meta content'
  | 'srcset';

/**
 * The elements that need special handling. The content of the first four is not HTML, and `meta` has an attribute that
 * may hold a URL.
 */
export type SpecialElement = 'script' | 'style' | 'textarea' | 'title' | 'meta';

export interface Context {
  readonly state: TokenizerState;
  readonly delimiter: Delimiter;
  /** How much of the current URL has been read. `unclear` means that it depends on which branch was taken. */
  readonly urlPart: 'nothing' | 'path' | 'query' | 'unclear';
  /** What a slash would mean in a script at this position: the start of a regular expression, or a division. */
  readonly slash: 'expression' | 'division' | 'unclear';
  /** The kind of the attribute whose name was read last. */
  readonly attribute: AttributeKind;
  readonly element: SpecialElement | null;
}

export const TEXT: Context = {
  state: 'text',
  delimiter: 'none',
  urlPart: 'nothing',
  slash: 'expression',
  attribute: 'plain',
  element: null,
};

/** The tokenizer state inside the value of each kind of attribute. */
export const VALUE_OF: Readonly<Record<AttributeKind, TokenizerState>> = {
  plain: 'attribute value',
  script: 'script',
  'script type': 'attribute value',
  style: 'style',
  URL: 'URL',
  'meta content': 'meta content',
  srcset: 'srcset',
};

/** The tokenizer state inside each special element. */
export const CONTENT_OF: Readonly<Record<SpecialElement, TokenizerState>> = {
  script: 'script',
  style: 'style',
  textarea: 'raw text',
  title: 'raw text',
  meta: 'text',
};

/** Returns a string that is equal for two contexts exactly if the contexts are equal. */
export function contextKey(context: Context): string {
  const { attribute, delimiter, element, state, slash, urlPart } = context;
  return [state, delimiter, urlPart, slash, attribute, element ?? ''].join('|');
}

export function isSame(a: Context, b: Context): boolean {
  return contextKey(a) === contextKey(b);
}

/**
 * Returns the context of data that is inserted at this position. After `<a ` or `<a b `, the data starts an attribute
 * name. After `<a b=`, it starts an unquoted attribute value.
 */
export function contextOfValue(context: Context): Context {
  switch (context.state) {
    case 'tag':
      return { ...context, state: 'attribute name' };
    case 'after attribute name':
      return { ...context, state: 'attribute name', attribute: 'plain' };
    case 'before attribute value': {
      const state = VALUE_OF[context.attribute];
      return { ...context, state, delimiter: 'space', attribute: 'plain' };
    }
    default:
      return context;
  }
}

/**
 * Returns the context after two branches that end in `a` and `b`. Returns null if the text that follows would mean
 * different things depending on the branch.
 */
export function joinContexts(a: Context, b: Context): Context | null {
  if (isSame(a, b)) return a;
  if (isSame({ ...a, urlPart: b.urlPart }, b)) return { ...a, urlPart: 'unclear' };
  if (isSame({ ...a, slash: b.slash }, b)) return { ...a, slash: 'unclear' };
  // `<p title={{ if .X }}{{ . }}{{ end }}` ends either inside the value or just before it. Treat both as inside.
  const c = contextOfValue(a);
  const d = contextOfValue(b);
  return isSame(a, c) && isSame(b, d) ? null : joinContexts(c, d);
}

/** Describes a context for an error message, such as `in a URL in an attribute in double quotes`. */
export function contextText({ delimiter, state }: Context): string {
  const description = DESCRIPTIONS[state] ?? `in a ${state}`;
  return delimiter === 'none' || state === 'attribute value'
    ? description
    : `${description} in an attribute${QUOTES[delimiter]}`;
}

const DESCRIPTIONS: { readonly [R in TokenizerState]?: string } = {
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
