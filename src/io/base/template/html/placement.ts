/** Chooses the escapers for a value from its context in an HTML document. Pure. */

import type { Context, Delimiter } from './context.ts';
import type { EscaperName } from './escapers.ts';

/**
 * Returns the names of the escapers in the order in which they are applied. Returns null if no value is safe in this
 * context.
 */
export function escapersFor(context: Context): readonly EscaperName[] | null {
  const inner = innerEscapers(context);
  return inner === null ? null : [...inner, ...AROUND[context.delimiter]];
}

const AROUND: Readonly<Record<Delimiter, readonly EscaperName[]>> = {
  none: [],
  '"': ['_html_attribute'],
  "'": ['_html_attribute'],
  space: ['_html_unquoted'],
};

function innerEscapers({ state, urlPart }: Context): readonly EscaperName[] | null {
  const url = (inPath: EscaperName): readonly EscaperName[] | null => {
    switch (urlPart) {
      case 'nothing':
        return ['_html_url_scheme', inPath];
      case 'path':
        return [inPath];
      case 'query':
        return ['_html_url_part'];
      case 'unclear':
        return null;
    }
  };
  switch (state) {
    case 'text':
      return ['_html_text'];
    case 'raw text':
      return ['_html_raw_text'];
    case 'attribute name':
      return ['_html_name'];
    case 'attribute value':
    case 'meta content':
      return [];
    case 'meta URL':
      return ['_html_url_scheme'];
    case 'URL':
    case 'style url("':
    case "style url('":
    case 'style url(':
      return url('_html_url');
    case 'style string "':
    case "style string '":
      return url('_html_style_string');
    case 'srcset':
      return ['_html_srcset'];
    case 'script':
      return ['_html_script_value'];
    case 'script string "':
    case "script string '":
      return ['_html_script_string'];
    case 'style':
      return ['_html_style_value'];
    case 'comment':
    case 'script comment':
    case 'script line comment':
    case 'style comment':
    case 'style line comment':
      return ['_html_nothing'];
    // The first three cannot occur, because `contextOfValue` has turned them into attribute names or values. The last
    // two have no safe escaper.
    case 'tag':
    case 'after attribute name':
    case 'before attribute value':
    case 'script template':
    case 'regular expression':
      return null;
  }
}
