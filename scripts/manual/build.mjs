/**
 * Builds the manual that a node serves, in `dist/ui/manual`: a file for each page, the table of contents, and the
 * sections that the search reads. `src/io/web/views/manual/data.ts` describes these files. The pictures are not
 * copied: a node serves them from `docs/img`.
 *
 * The manual has the pages in `docs` and whatever they link to. A linked file that is not Markdown, such as an example or
 * a schema, becomes a page that shows the file.
 */

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { manualSources, root } from '../prepare.mjs';
import { findAll, render, textOf } from './render.mjs';

/** The pages that the table of contents lists and the search reads. Pages for developers are only linked. */
const GUIDE = /^docs\/(guides|reference)\/[^/]+\.md$/;
const INDEX = 'docs/README.md';
const PICTURE = /^docs\/img\/[^/]+\.png$/;

/** Replaces `folder` with the manual. */
export function buildManual(folder) {
  const library = new Library();
  const guides = library.sources.filter((file) => GUIDE.test(file));
  for (const file of guides) library.linked.add(file);
  const topics = topicsOf(library.render(INDEX, read(INDEX)));
  // A set is also iterated over the files that the pages add to it on the way.
  const pages = new Map();
  for (const file of library.linked) pages.set(nameOf(file), library.page(file));

  const listed = new Map(topics.flatMap((topic) => topic.pages.map((each) => [each.page, each])));
  const names = guides.map(nameOf);
  const others = names
    .filter((page) => !listed.has(page))
    .map((page) => ({ page, title: pages.get(page).title, about: '' }));
  const sections = names.flatMap((page) =>
    sectionsOf(page, pages.get(page), listed.get(page)?.about),
  );

  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const write = (name, value) =>
    writeFileSync(path.join(folder, `${name}.json.gz`), gzipSync(JSON.stringify(value)));
  write('contents', others.length === 0 ? topics : [...topics, { title: 'More', pages: others }]);
  write('sections', sections);
  for (const [name, page] of pages) write(`page-${flat(name)}`, page);
}

/** Renders files of the repository, and collects the files that they link to. */
class Library {
  sources = manualSources();
  linked = new Set();

  /** Returns the page for a Markdown file, another file, or a folder. */
  page(file) {
    if (file.endsWith('.md')) {
      const body = this.render(file, read(file));
      const title = findAll(body, 'h1')[0];
      return {
        title: title ? textOf(title.slice(2)) : file,
        body: body.filter((each) => each !== title),
      };
    }
    if (this.sources.includes(file)) return { title: file, body: [['pre', {}, read(file)]] };
    const items = this.#filesIn(file).map((each) => {
      this.linked.add(each);
      return ['li', {}, ['a', { page: nameOf(each) }, path.posix.relative(file, each)]];
    });
    return { title: file, body: [['ul', {}, ...items]] };
  }

  render(file, markdown) {
    const resolve = (link) =>
      link === '' ? file : path.posix.join(file, '..', link).replace(/\/$/, '');
    return render(markdown, {
      link: (href) => {
        if (/^(https?|mailto):/.test(href)) return { href };
        const [link, section] = href.split('#');
        const target = resolve(link);
        if (!this.sources.includes(target) && this.#filesIn(target).length === 0) return null;
        this.linked.add(target);
        return { page: nameOf(target), section };
      },
      picture: (href) => {
        const target = resolve(href);
        if (!PICTURE.test(target) || !this.sources.includes(target)) return null;
        const name = path.basename(target);
        const bytes = readFileSync(path.join(root, target));
        // With the size from the header of the PNG, a page does not jump when the picture arrives.
        return { file: name, width: bytes.readUInt32BE(16), height: bytes.readUInt32BE(20) };
      },
    });
  }

  #filesIn(folder) {
    return this.sources.filter((each) => each.startsWith(`${folder}/`));
  }
}

function read(file) {
  return readFileSync(path.join(root, file), 'utf8');
}

/** Returns the name of a file's page: `on-call` for `docs/guides/on-call.md`, and `examples/tests.yml` for that file. */
function nameOf(file) {
  if (file === INDEX) return 'index';
  return file.replace(/^docs\/(guides\/|reference\/)?/, '').replace(/\.md$/, '');
}

/** Returns a name without slashes, because all files of the manual are in one folder. */
function flat(name) {
  return name.replaceAll('/', '--');
}

/** Reads the manual's index, in which a heading names a topic, and the table after it lists the topic's pages. */
function topicsOf(index) {
  return index.flatMap(([tag, , , ...rows], at) => {
    if (tag !== 'table') return [];
    const pages = rows.flatMap((row) => {
      const [links, about] = row.slice(2);
      return findAll([links], 'a').map(([, { page }, ...content]) => ({
        page,
        title: textOf(content).replace(/^./, (letter) => letter.toUpperCase()),
        about: textOf([about]).trim(),
      }));
    });
    const heading = index.slice(0, at).findLast(([each]) => each === 'h2');
    return [{ title: textOf([heading]).trim(), pages }];
  });
}

/** Splits a page at its headings. `about` is what the table of contents says about the page. */
function sectionsOf(page, { title, body }, about = '') {
  const parts = [{ heading: title, pieces: [] }];
  for (const piece of body) {
    const [tag, attributes, ...content] = piece;
    if (/^h\d$/.test(tag))
      parts.push({ section: attributes.anchor, heading: textOf(content), pieces: [] });
    else parts.at(-1).pieces.push(piece);
  }
  return parts
    .filter(({ section, pieces }) => section === undefined || pieces.length > 0)
    .map(({ section, heading, pieces }) => ({
      page,
      section,
      title,
      heading,
      about: section === undefined ? about : '',
      defines: definedIn(pieces).join(' '),
      text: pieces.map(searchedText).join(' ').replaceAll(/\s+/g, ' ').trim(),
    }));
}

/** Returns the text of a block as a snippet shows it. A table loses its head, and has dots between its cells. */
function searchedText(block) {
  if (block[0] !== 'table') return textOf([block]);
  const cells = findAll(block.slice(3), 'td').map((cell) => textOf([cell]).trim());
  return cells.filter((cell) => cell !== '').join(' · ');
}

/**
 * Returns the keys, flags, metrics and routes that these pieces define, and not only mention. The manual defines them in
 * the first column of a reference table, or before the colon with which an item of a list begins. A reference table has
 * more than two columns, or the column "meaning".
 */
function definedIn(pieces) {
  const cells = findAll(pieces, 'table')
    .filter(([, , [, , ...head]]) => head.length > 2 || textOf(head).includes('meaning'))
    .flatMap((table) => findAll([table], 'tr').map(([, , cell]) => cell[2]));
  const items = findAll(pieces, 'li')
    .filter(([, , , after]) => typeof after === 'string' && after.startsWith(':'))
    .map(([, , first]) => first);
  return [...cells, ...items].filter((first) => first?.[0] === 'code').map(([, , text]) => text);
}
