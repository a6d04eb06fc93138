/**
 * Rules of the repository that no compiler checks, for every file that is (or is about to be) under
 * version control.
 */

import { execFileSync } from 'node:child_process';
import {
  cpSync,
  mkdtempSync,
  rmSync,
  writeFileSync,
  existsSync,
  readdirSync,
  readFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';

const root = path.resolve(import.meta.dirname, '../../..');
const files = repositoryFiles();
const TOUR = 'docs/internals/architecture.md';

describe('tidy: layout', () => {
  it('src has exactly five folders, and no files', () => {
    const entries = readdirSync(path.join(root, 'src')).toSorted();
    expect(entries).toEqual(['commands', 'io', 'log', 'projections', 'raft']);
  });

  it('the tour links the README of every folder of src and of src/io', () => {
    const folders = new Set(files.flatMap((name) => name.match(/^src\/(io\/)?[^/]+\//g) ?? []));
    expect(linksIn(read(TOUR))).toEqual(
      expect.arrayContaining([...folders].map((folder) => `../../${folder}README.md`)),
    );
  });

  it('the reducer in the tour is the code of the file that the tour names', () => {
    const [, file = '', code] = /`(src\/\S+)`[^`]*```ts\n(.*?)```/s.exec(read(TOUR)) ?? [];
    expect(read(file)).toContain(code);
  });

  it('every source file begins by saying what it is', () => {
    const silent = textsOf(/^(src|bench|scripts)\/.*\.(tsx?|mjs)$/).filter(
      ({ text }) => !/^(#!.*\n)?\/\*\*/.test(text),
    );
    expect(namesOf(silent)).toEqual([]);
  });
});

describe('tidy: leftovers', () => {
  it('no test runs alone', () => {
    const alone = textsOf(/^test\/.*\.ts$/).filter(({ text }) =>
      /\b(it|test|describe)\.only\b/.test(text),
    );
    expect(namesOf(alone)).toEqual([]);
  });

  it('nothing waits to be fixed', () => {
    // Written so that this line does not find itself.
    const marker = /\b(FIX[M]E|XX[X]|HAC[K])\b/;
    const unfinished = textsOf(/\.(tsx?|mjs|cjs|md|ya?ml)$/).filter(({ text }) =>
      marker.test(text),
    );
    expect(namesOf(unfinished)).toEqual([]);
  });

  it('no file names a package registry or a folder of the machine it was written on', () => {
    // Where people and build machines keep their checkouts.
    const checkout = /(?<![\w.])\/(home|Users|root|work|workspace|builds|farm)\/[\w.]/;
    const registry = /registry\.(npm[j]s|yarn[p]kg)|deb\.debian\.or[g]/;
    const local = textsOf(/./).filter(({ text }) => checkout.test(text) || registry.test(text));
    expect(namesOf(local)).toEqual([]);
  });
});

describe('tidy: documents', () => {
  it('no page of docs has over 350 lines', () => {
    const long = textsOf(/^docs\/.*\.md$/).filter(
      ({ text }) => text.trimEnd().split('\n').length > 350,
    );
    expect(namesOf(long)).toEqual([]);
  });

  it('every relative link in Markdown leads to a file, and to its heading', () => {
    const broken = textsOf(/\.md$/).flatMap(({ name, text }) =>
      linksIn(text)
        .filter((link) => !resolves(link, name))
        .map((link) => `${name}: ${link}`),
    );
    expect(broken).toEqual([]);
  });

  it('the npm package has the manual, and every file that a link in the package leads to', () => {
    // npm runs `prepare` for a folder even with --ignore-scripts, so it lists a copy that has no scripts.
    const copy = mkdtempSync(path.join(tmpdir(), 'tocsin-pack-'));
    onTestFinished(() => rmSync(copy, { recursive: true }));
    for (const name of files.filter((each) => !/\.tsx?$|^test\//.test(each))) {
      cpSync(path.join(root, name), path.join(copy, name));
    }
    const manifest = { ...JSON.parse(read('package.json')), scripts: {} };
    writeFileSync(path.join(copy, 'package.json'), JSON.stringify(manifest));
    const listing = execFileSync('npm', ['pack', '--dry-run', '--json', '--offline'], {
      cwd: copy,
      encoding: 'utf8',
    });
    const [listed] = JSON.parse(listing) as [{ files: { path: string }[] }];
    const packed = listed.files.map((file) => file.path);

    const broken = packed
      .filter((name) => name.endsWith('.md'))
      .flatMap((name) =>
        linksIn(read(name))
          .filter((link) => !resolves(link, name, packed))
          .map((link) => `${name}: ${link}`),
      );

    expect(packed).toEqual(
      expect.arrayContaining(files.filter((name) => name.startsWith('docs/'))),
    );
    expect(broken).toEqual([]);
  }, 60_000);

  it('every path into src or test that a page names exists', () => {
    const broken = textsOf(/\.md$/).flatMap(({ name, text }) =>
      (text.match(/(?<=`)(src|test)\/[a-z\d/.-]+(?=`)/g) ?? [])
        .filter((link) => !resolves(link, 'README.md'))
        .map((link) => `${name}: ${link}`),
    );
    expect(broken).toEqual([]);
  });

  it('every page that src and examples name exists', () => {
    const broken = textsOf(/^(src|examples)\//).flatMap(({ name, text }) =>
      (text.match(/(?<![\w/])docs\/[\w/-]+\.md(#[\w-]+)?/g) ?? [])
        .filter((link) => !resolves(link, 'README.md'))
        .map((link) => `${name}: ${link}`),
    );
    expect(broken).toEqual([]);
  });

  it('the pages of "Start here" have under 6,000 words', () => {
    const [, section = ''] = /^## Start here\n(.*?)^## /ms.exec(read('docs/README.md')) ?? [];
    const pages = linksIn(section);
    expect(pages).toContain('guides/how-it-works.md');
    const words = pages.flatMap((page) => read(`docs/${page}`).trim().split(/\s+/));
    expect(words.length).toBeLessThan(6_000);
  });

  it('every Markdown file has one title', () => {
    const titles = textsOf(/\.md$/).map(({ name, text }) => [name, titlesIn(text)]);
    expect(titles.filter(([, count]) => count !== 1)).toEqual([]);
  });

  const decisions = textsOf(/^docs\/internals\/adr\/\d+-.*\.md$/);

  it('docs/internals/adr/README.md links every decision', () => {
    const index = read('docs/internals/adr/README.md');
    const unlinked = decisions.filter(({ name }) => !index.includes(`(${path.basename(name)})`));
    expect(namesOf(unlinked)).toEqual([]);
  });
});

interface RepositoryFile {
  readonly name: string;
  readonly text: string;
}

/** Tracked files and new ones that are not ignored, relative to the root. */
function repositoryFiles(): readonly string[] {
  const listing = execFileSync('git', ['ls-files', '-z', '-co', '--exclude-standard'], {
    cwd: root,
    encoding: 'utf8',
  });
  return listing.split('\0').filter((name) => name !== '' && existsSync(path.join(root, name)));
}

function textsOf(pattern: RegExp): readonly RepositoryFile[] {
  return files.filter((name) => pattern.test(name)).map((name) => ({ name, text: read(name) }));
}

function read(name: string): string {
  return readFileSync(path.join(root, name), 'utf8');
}

function namesOf(found: readonly RepositoryFile[]): readonly string[] {
  return found.map(({ name }) => name);
}

/** The text outside of code blocks, where `#` starts a comment. */
function proseOf(markdown: string): string {
  return markdown.replaceAll(/^ *(```|~~~)[\s\S]*?^ *\1/gm, '');
}

function titlesIn(markdown: string): number {
  return proseOf(markdown).match(/^# /gm)?.length ?? 0;
}

/** The targets of links and images that have no scheme. */
function linksIn(markdown: string): readonly string[] {
  const text = proseOf(markdown).replaceAll(/`[^`\n]*`/g, '');
  return text.match(/(?<=\]\()(?!\w+:)[^)\s]+(?=\))/g) ?? [];
}

/** Whether a link in the file `from` names a file or folder of `among`, and a heading that the file has. */
function resolves(link: string, from: string, among = files): boolean {
  const [file = '', anchor] = link.split('#');
  const target = file === '' ? from : path.posix.join(from, '..', file).replace(/\/$/, '');
  if (anchor === undefined) return among.some((name) => `${name}/`.startsWith(`${target}/`));
  return among.includes(target) && anchorsIn(read(target)).includes(anchor);
}

/** The anchors that GitHub gives to the headings. */
function anchorsIn(markdown: string): readonly string[] {
  return (proseOf(markdown).match(/(?<=^#+ ).*/gm) ?? []).map((heading) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}
