/**
 * Templates against Debian's `amtool template render`: the same text, or a fault in both.
 */

import { describe, expect, it } from 'vitest';
import { timeZones } from '../../../../src/io/base/lib/time/template-zones.ts';
import { TemplateError } from '../../../../src/io/base/template/errors.ts';
import { Templates } from '../../../../src/io/base/template/templates.ts';
import type { RenderContext } from '../../../../src/io/base/template/values.ts';
import { amtoolRenderings, type AmtoolOptions, type Rendering } from './amtool.ts';
import { CASES } from './cases.ts';
import { generatedTemplates } from './generated.ts';
import { LATER_CASES } from './later-cases.ts';
import { CONTEXT, DATA, SAMPLE } from './sample.ts';

const templates = Templates.parse([]);
const context: RenderContext = {
  ...CONTEXT,
  zones: { at: (zone, s) => (zone === 'Local' ? CONTEXT.zones : timeZones).at(zone, s) },
};

function ours(text: string): Rendering {
  try {
    return { ok: true, text: templates.text(text, DATA, context) };
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    return { ok: false, why: error.message };
  }
}

/** Only Alertmanager 0.35 joins such lists, and both versions of amtool are older. */
const NEWER = new Set(['{{ join "," .Alerts }}', '{{ join "," (list "a") }}']);

/** The templates that amtool renders in another way. */
function differing(
  cases: readonly string[],
  program: AmtoolOptions['program'],
): readonly unknown[] {
  const mayFail = (text: string): boolean => NEWER.has(text) || !ours(text).ok;
  const theirs = amtoolRenderings(cases, { program, data: SAMPLE }, mayFail);
  return cases.flatMap((text, i) => {
    const a = theirs[i];
    const b = ours(text);
    const isSame = a?.ok === true && b.ok ? shown(a.text) === shown(b.text) : a?.ok === b.ok;
    return isSame || NEWER.has(text)
      ? []
      : [{ text, theirs: a?.ok === true ? a.text : a?.why, ours: b }];
  });
}

/** Half a character is one or several bytes without a meaning: who reads amtool's output makes one of them. */
function shown(text: string): string {
  return text.replace(/\ufffd+/g, '\ufffd');
}

describe('templates: as amtool renders them', () => {
  it.each(Object.entries(CASES))('%s', (_topic, cases) => {
    expect(differing(cases, 'amtool')).toEqual([]);
  });
});

describe('templates: as a newer amtool renders them', () => {
  it.each(Object.entries(LATER_CASES))('%s', (_topic, cases) => {
    expect(differing(cases, 'amtool-later')).toEqual([]);
  });

  it('five hundred templates that nobody thought of', async () => {
    const all = await generatedTemplates(14, 500);
    const good = all.filter((text) => ours(text).ok);
    const faulty = all.filter((text) => !ours(text).ok).slice(0, 40);
    expect(good.length).toBeGreaterThan(300);
    expect(differing([...good, ...faulty], 'amtool-later')).toEqual([]);
  });
});
