/**
 * HTML templates against `amtool template render --template.type=html`: the same bytes, or a fault in
 * both.
 */

import { describe, expect, it } from 'vitest';
import { TemplateError } from '../../../../src/io/base/template/errors.ts';
import { Templates } from '../../../../src/io/base/template/templates.ts';
import { amtoolRenderings, type Rendering } from './amtool.ts';
import { HTML_CASES } from './html-cases.ts';
import { CONTEXT, DATA, SAMPLE } from './sample.ts';

const templates = Templates.parse([]);

function ours(text: string): Rendering {
  try {
    return { ok: true, text: templates.html(text, DATA, CONTEXT) };
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    return { ok: false, why: error.message };
  }
}

describe('HTML templates: as amtool renders them', () => {
  it.each(Object.entries(HTML_CASES))('%s', (_topic, cases) => {
    const options = { program: 'amtool-later', data: SAMPLE, type: 'html' } as const;
    const theirs = amtoolRenderings(cases, options, (text) => !ours(text).ok);
    const differing = cases.flatMap((text, i) => {
      const a = theirs[i];
      const b = ours(text);
      const isSame = a?.ok === true && b.ok ? a.text === b.text : a?.ok === b.ok;
      return isSame ? [] : [{ text, theirs: a?.ok === true ? a.text : a?.why, ours: b }];
    });
    expect(differing).toEqual([]);
  });
});
