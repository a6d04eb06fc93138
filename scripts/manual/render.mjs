/**
 * Turns Markdown into the tree of elements that `src/io/web/views/manual/data.ts` describes. The browser builds the
 * page from that tree, and so never has to parse or trust HTML.
 */

import { Lexer } from 'marked';

/**
 * Says where the links and pictures of one file lead. Each function returns the attributes of the element, or null if the
 * manual does not have the target. Only the text of the link or picture is then shown.
 * @typedef {{ link: (href: string) => object | null, picture: (href: string) => object | null }} Targets
 */

/** The tags of the tokens that only wrap other tokens. */
const TAGS = {
  blockquote: 'blockquote',
  del: 'del',
  em: 'em',
  list_item: 'li',
  paragraph: 'p',
  strong: 'strong',
};

/**
 * @param {string} markdown
 * @param {Targets} targets
 */
export function render(markdown, targets) {
  const anchors = new Set();
  const all = (tokens) => tokens.flatMap(one);

  function one(token) {
    if (token.type in TAGS) return [[TAGS[token.type], {}, ...all(token.tokens)]];
    switch (token.type) {
      case 'heading': {
        const content = all(token.tokens);
        return [[`h${token.depth}`, { anchor: newAnchor(textOf(content), anchors) }, ...content]];
      }
      case 'list':
        return [
          [token.ordered ? 'ol' : 'ul', { start: token.start || undefined }, ...all(token.items)],
        ];
      case 'table': {
        const row = (cells) => ['tr', {}, ...cells.map((cell) => ['td', {}, ...all(cell.tokens)])];
        return [['table', {}, row(token.header), ...token.rows.map(row)]];
      }
      case 'link': {
        const target = targets.link(token.href);
        return target === null ? all(token.tokens) : [['a', target, ...all(token.tokens)]];
      }
      case 'image': {
        const target = targets.picture(token.href);
        return [target === null ? token.text : ['img', { ...target, alt: token.text }]];
      }
      case 'code':
        return [['pre', {}, token.text]];
      case 'codespan':
        return [['code', {}, token.text]];
      case 'br':
      case 'hr':
        return [[token.type, {}]];
      case 'html':
        // A comment is left out. Other HTML is shown as it was written, such as a placeholder `<name>`.
        return token.text.startsWith('<!--') ? [] : [token.text];
      default:
        return token.tokens === undefined ? (token.text ?? []) : all(token.tokens);
    }
  }

  return all(Lexer.lex(markdown));
}

/** Returns the text of these pieces of the tree, with a space after each block. */
export function textOf(pieces) {
  return pieces
    .map((piece) => {
      if (typeof piece === 'string') return piece;
      const [tag, , ...content] = piece;
      return textOf(content) + (/^(a|code|del|em|strong)$/.test(tag) ? '' : ' ');
    })
    .join('');
}

/** Returns all elements with this tag among `pieces` and below them. */
export function findAll(pieces, tag) {
  return pieces.flatMap((piece) => {
    if (typeof piece === 'string') return [];
    return [...(piece[0] === tag ? [piece] : []), ...findAll(piece.slice(2), tag)];
  });
}

/** Returns the anchor that GitHub gives to a heading, and adds it to `taken`. A repeated heading gets `-1`, `-2` and so on. */
function newAnchor(heading, taken) {
  const plain = heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
  let anchor = plain;
  for (let count = 1; taken.has(anchor); count++) anchor = `${plain}-${count}`;
  taken.add(anchor);
  return anchor;
}
