/** Shows the tree of elements that the build has made of a page's Markdown. */

import { h, type ComponentChildren } from 'preact';
import { Command } from '../../components/command.tsx';
import { manualLink } from '../../components/help.tsx';
import type { Block, Piece } from './data.ts';
import { fileUrl } from './files.ts';

/** Returns the id of a heading. The prefix keeps it apart from the other ids of the document. */
export function headingId(anchor: string): string {
  return `section-${anchor}`;
}

export function textOf(pieces: readonly Piece[]): string {
  return pieces.map((each) => (typeof each === 'string' ? each : textOf(contentOf(each)))).join('');
}

export function contentOf([, , ...content]: Block): readonly Piece[] {
  return content;
}

/** Returns the elements for pieces of the page with the name `page`. */
export function elementsOf(pieces: readonly Piece[], page: string): ComponentChildren[] {
  return pieces.map((piece) => (typeof piece === 'string' ? piece : elementOf(piece, page)));
}

/** Longer code may break after `_`, `.` or `/`. Otherwise one long key pushes the last column of its table out of view. */
const UNBROKEN_CODE_MAX = 26;

function elementOf(block: Block, page: string): ComponentChildren {
  const [tag, { anchor, file, href, start, ...attributes }, ...content] = block;
  if (tag === 'pre') return <Command name="the code" text={textOf(content)} isScrolled />;
  if (tag === 'table') return <Table rows={content as Block[]} page={page} />;
  if (tag === 'code' && textOf(content).length > UNBROKEN_CODE_MAX) {
    const parts = textOf(content).split(/(?<=[\w\]][_./])/);
    return <code>{parts.map((part, i) => [i > 0 && <wbr key={i} />, part])}</code>;
  }
  if (file !== undefined) {
    const { alt, width, height } = attributes;
    return (
      <a href={fileUrl(file)} target="_blank">
        <img src={fileUrl(file)} alt={alt ?? ''} width={width} height={height} loading="lazy" />
      </a>
    );
  }
  const children = elementsOf(content, page);
  if (anchor !== undefined) {
    const link = <a href={manualLink({ page, section: anchor })}>{textOf(content)}</a>;
    return h(tag, { id: headingId(anchor), tabIndex: -1 }, link);
  }
  if (attributes.page !== undefined) {
    return (
      <a href={manualLink({ page: attributes.page, section: attributes.section })}>{children}</a>
    );
  }
  if (href === undefined) return h(tag, { start }, ...children);
  return (
    <a class="outside" href={href} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}

/** A table. On a phone each row becomes a block, and each cell shows the name of its column. */
function Table({ rows, page }: { readonly rows: readonly Block[]; readonly page: string }) {
  const [head = [], ...body] = rows.map((row) => (contentOf(row) as Block[]).map(contentOf));
  return (
    <div class="manual-table" tabIndex={0}>
      <table>
        <thead>
          <tr>
            {head.map((cell) => h(cell.length === 0 ? 'td' : 'th', null, elementsOf(cell, page)))}
          </tr>
        </thead>
        <tbody>
          {body.map((cells, row) => (
            <tr key={row}>
              {cells.map((cell, column) => (
                <td key={column} data-name={textOf(head[column] ?? [])}>
                  {cell.length > 0 && elementsOf(cell, page)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
