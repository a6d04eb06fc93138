/** The contents of the manual's files, which `scripts/manual/build.mjs` writes. */

/** A text, or an element with its tag, its attributes and its content. */
export type Piece = string | Block;
export type Block = readonly [tag: string, attributes: Attributes, ...content: Piece[]];

export interface Attributes {
  /** The anchor of a heading, as GitHub makes it. */
  readonly anchor?: string;
  /** A link has either `href`, which leads out of the manual, or `page` and possibly `section`. */
  readonly href?: string;
  readonly page?: string;
  readonly section?: string;
  /** The name of a picture among the manual's files. */
  readonly file?: string;
  readonly alt?: string;
  readonly width?: number;
  readonly height?: number;
  /** The number of the first item of an ordered list. */
  readonly start?: number;
}

/** The file `page-NAME.json`. The first row of a table in `body` is the table's head. */
export interface ManualPage {
  readonly title: string;
  readonly body: readonly Piece[];
}

/** An item of `contents.json`. */
export interface Topic {
  readonly title: string;
  readonly pages: readonly {
    readonly page: string;
    readonly title: string;
    readonly about: string;
  }[];
}

/** An item of `sections.json`: the text from one heading to the next. */
export interface Section {
  readonly page: string;
  /** The anchor of the heading. It is absent for the text at the top of a page. */
  readonly section?: string;
  /** The title of the page. */
  readonly title: string;
  readonly heading: string;
  /** For the top of a page, what the table of contents says about the page. Otherwise it is empty. */
  readonly about: string;
  /** The keys, flags, metrics and routes that the section defines, and not only mentions. */
  readonly defines: string;
  readonly text: string;
}
