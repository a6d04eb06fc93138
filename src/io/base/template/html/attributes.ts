/** Classifies HTML attributes by their values. Most hold plain text, but some hold a URL, a script or a style. Pure. */

import type { AttributeKind } from './context.ts';

const URLS = new Set(
  (
    'action archive background cite classid codebase data formaction href icon longdesc manifest ' +
    'poster profile src usemap xmlns'
  ).split(' '),
);

/**
 * Attributes that change how a browser interprets other content. A template must not take such an attribute's name from
 * data.
 */
const SENSITIVE = new Set(
  (
    'accept-charset async challenge charset content crossorigin defer enctype form formenctype ' +
    'formmethod formnovalidate http-equiv keytype language method novalidate pattern rel ' +
    'sandbox srcdoc type value'
  ).split(' '),
);

/** Returns the kind of value that an attribute holds. `name` must be in lower case. */
export function attributeKind(name: string): AttributeKind {
  const [prefix = '', local] = name.startsWith('data-')
    ? ['', name.slice(5)]
    : (/^([^:]*)(?::(.*))?$/s.exec(name)?.slice(1) ?? []);
  if (prefix === 'xmlns' && local !== undefined) return 'URL';
  const short = local ?? prefix;
  if (short === 'style') return 'style';
  if (short === 'srcset') return 'srcset';
  if (URLS.has(short)) return 'URL';
  if (SENSITIVE.has(short) || PLAIN.has(short)) return 'plain';
  if (short.startsWith('on')) return 'script';
  // Authors store URLs in custom attributes, such as `data-image-url`.
  return /src|uri|url/.test(short) ? 'URL' : 'plain';
}

/** Returns whether it is safe to take this attribute name from data. */
export function isHarmlessName(name: string): boolean {
  return /^[0-9a-z]+$/.test(name) && attributeKind(name) === 'plain' && !SENSITIVE.has(name);
}

/** Plain attributes that the heuristics in {@link attributeKind} must not mistake for URLs or scripts. */
const PLAIN = new Set(['srclang', 'open']);
