/**
 * Reads and writes a YAML file that keeps one value for each item of an account, by the item's kind and the vendor's id.
 * The import adds entries, and a user may edit their values.
 */

import path from 'node:path';
import { isMap, isSeq, parseDocument, YAMLSeq, type Document } from 'yaml';
import { decodeText, textProblemLine } from '#base/lib/text/text.ts';
import { fields, maybe, text } from '#base/schema/fields.ts';
import type { Path } from '#base/schema/tree.ts';
import { LIMITS } from '#commands/limits.ts';
import { problemText } from '#config/problems.ts';
import { Reader } from '#config/reader.ts';
import { ImportFailure } from '../vendor.ts';
import { readIfThere, writePrivateFile } from './files.ts';

interface Layout<Kind extends string> {
  readonly fileName: string;
  /** The text of a file without entries. */
  readonly emptyText: string;
  /** For each kind of item: its section in the file, and the field that has its value. */
  readonly places: Readonly<Record<Kind, { readonly section: string; readonly field: string }>>;
  /** The field by which a user recognises the item. */
  readonly titleField: string;
  readonly emptyHint: string;
  readonly missingValueHint: string;
  /** Ends a hint, and says what happens if the user removes the entry. */
  readonly removeHint: string;
}

interface Entry {
  readonly title: string;
  readonly value: string;
  /** The place of the value in the file. */
  readonly path: Path;
}

export class EntryFile<Kind extends string> {
  /** Collects the problems of the file, until {@link throwProblems} reports them all. */
  readonly reader: Reader;
  readonly #file: string;
  readonly #layout: Layout<Kind>;
  readonly #kinds: readonly Kind[];
  readonly #source: string;
  readonly #entries: ReadonlyMap<Kind, Map<string, Entry>>;
  /** Whether the file on disk lacks something. */
  #isChanged: boolean;

  /** Reads the file in `folder`. The file need not exist. */
  constructor(folder: string, layout: Layout<Kind>) {
    const { emptyHint, emptyText, fileName, places } = layout;
    this.#file = path.join(folder, fileName);
    this.#layout = layout;
    this.#kinds = Object.keys(places) as Kind[];
    const bytes = readIfThere(this.#file);
    const decoded = decodeText(bytes ?? Buffer.from(emptyText));
    if (!decoded.ok) throw new ImportFailure(textProblemLine(this.#file, decoded));
    this.#isChanged = bytes === null;
    this.#source = decoded.value;
    this.reader = new Reader(this.#source, { file: this.#file, classicNames: false, emptyHint });
    const sections = this.#kinds.map((kind) => places[kind].section);
    for (const key of Object.keys(this.reader.sections)) {
      if (!sections.includes(key)) this.reader.unknownKey([], key, sections);
    }
    this.#entries = new Map(this.#kinds.map((kind) => [kind, this.#read(kind)]));
  }

  /** Returns the entries by the vendor's id. */
  entries(kind: Kind): ReadonlyMap<string, Entry> {
    return this.#entries.get(kind) ?? new Map();
  }

  /** Adds an entry. If the id already has an entry, only its title changes. */
  set(kind: Kind, id: string, title: string, value: string): void {
    const known = this.entries(kind).get(id);
    if (known?.title !== title) this.#isChanged = true;
    this.#entries.get(kind)?.set(id, { path: [], value, ...known, title });
  }

  throwProblems(): void {
    const { problems } = this.reader;
    if (problems.length > 0) throw new ImportFailure(problems.map(problemText).join('\n'));
  }

  /** Writes new entries and changed titles into the file. The user's comments stay. */
  save(): void {
    if (!this.#isChanged) return;
    // With the failsafe schema every value is a text, so a pasted key that looks like a number keeps its spelling.
    const document: Document = parseDocument(this.#source, { schema: 'failsafe' });
    const { titleField } = this.#layout;
    for (const kind of this.#kinds) {
      const { field, section } = this.#layout.places[kind];
      if (!document.has(section) && this.entries(kind).size === 0) continue;
      const found = document.get(section);
      const list = isSeq(found) ? found : new YAMLSeq();
      list.flow = this.entries(kind).size === 0;
      document.set(section, list);
      const items = new Map(list.items.filter(isMap).map((item) => [item.get('id'), item]));
      for (const [id, { title, value }] of this.entries(kind)) {
        const item = items.get(id);
        if (item === undefined)
          list.add(document.createNode({ [titleField]: title, id, [field]: value }));
        else item.set(titleField, title);
      }
    }
    const style = {
      defaultStringType: 'QUOTE_DOUBLE',
      defaultKeyType: 'PLAIN',
      lineWidth: 0,
    } as const;
    writePrivateFile(this.#file, document.toString(style));
    this.#isChanged = false;
  }

  #read(kind: Kind): Map<string, Entry> {
    const { reader } = this;
    const { missingValueHint, places, removeHint, titleField } = this.#layout;
    const { field, section } = places[kind];
    const anyText = maybe(text(LIMITS.labelValue));
    const schema = fields({ [titleField]: anyText, id: anyText, [field]: anyText });
    const entries = new Map<string, Entry>();
    for (const [item, at] of reader.items(reader.sections[section], [section])) {
      const given = reader.read(schema, item, at);
      if (given === undefined) continue;
      const { id, [titleField]: title = '', [field]: value } = given;
      const other = entries.get(id ?? '');
      if (id === undefined)
        reader.problem([...at, 'id'], 'is missing', `restore it, ${removeHint}`);
      else if (value === undefined)
        reader.problem([...at, field], 'is missing', `${missingValueHint}, ${removeHint}`);
      else if (other !== undefined) {
        const message = `an entry near line ${reader.positionOf(other.path).line} has the same id`;
        reader.problem([...at, 'id'], message, 'keep one of them');
      } else entries.set(id, { title, value, path: [...at, field] });
    }
    return entries;
  }
}
