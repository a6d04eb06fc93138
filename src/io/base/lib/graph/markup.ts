/** Prints a graph for a document outside the web interface. All text is escaped. */

import { html as markup, Markup } from '../../template/markup.ts';
import type { SvgNode } from './graph.ts';

/** Defines the colours that a graph uses. They equal the colours of the web interface, in `web/style/tokens.css`. */
export const GRAPH_STYLE = `
.graph{--surface:#fff;--line:#dfe2e7;--ink:#16191d;--soft:#566070;--bad:#a8201a;--warn:#7d5000;--good:#17633a;--bad-mark:#d3382f;--warn-mark:#e09a00;--good-mark:#2c9a5d;--info-mark:#3b86d8;--violet-mark:#8b5cd6;--teal-mark:#0e9aa7;--calm-mark:#8a93a0;display:block;font-family:system-ui,sans-serif}
@media screen and (prefers-color-scheme:dark){.graph{--surface:#151920;--line:#2a313c;--ink:#e8ebf0;--soft:#a0aaba;--bad:#ffa198;--warn:#f2c261;--good:#86d9a5;--bad-mark:#f0574d;--warn-mark:#e0a21b;--good-mark:#35a868;--info-mark:#4c93e8;--violet-mark:#a985ee;--teal-mark:#35c2cf;--calm-mark:#6d7888}}
`;

/** Prints an element for an HTML page whose style sheet includes {@link GRAPH_STYLE}. */
export function svgMarkup({ attributes, children, tag }: SvgNode): Markup {
  const pairs = Object.entries(attributes).map(([name, value]) => markup` ${name}="${value}"`);
  const content = children.map((child) => (typeof child === 'string' ? child : svgMarkup(child)));
  return markup`<${tag}${pairs}>${content}</${tag}>`;
}

/** Prints an image file. Its content security policy must allow {@link GRAPH_STYLE}. */
export function svgFile(content: SvgNode): string {
  const style = new Markup(GRAPH_STYLE);
  return markup`<svg xmlns="http://www.w3.org/2000/svg"><style>${style}</style>${svgMarkup(content)}</svg>`
    .text;
}
