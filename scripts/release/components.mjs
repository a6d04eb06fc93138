/** Lists the third-party components of a release, as a CycloneDX bill of materials and as licence texts. */

import { existsSync, readFileSync } from 'node:fs';
import { ReleaseError } from './tools.mjs';

/**
 * `place` says how it is shipped, and `texts` has its licence files.
 * @typedef {{ name: string, version: string, purl: string, license?: string, place: string, texts: string[] }} Component
 */

export const LICENSE_FILE = /(^|\/)(licen[sc]e|copying|notice|copyrightnotice)([-.][\w.]+)?$/i;

/**
 * A licence that packages name without including it, from the copies that Debian has.
 * @param {string} name such as `GPL-3`
 * @returns {string}
 */
export function commonLicense(name) {
  const file = `/usr/share/common-licenses/${name}`;
  if (!existsSync(file)) throw new ReleaseError(`${file} is missing. Build on Debian or Ubuntu.`);
  return readFileSync(file, 'utf8');
}

/**
 * @param {Component[]} components
 * @returns {string}
 */
export function notices(components) {
  const byText = new Map();
  for (const { name, version, license, texts } of sorted(components)) {
    for (const text of texts.map((each) => each.replaceAll('\r', '').trim())) {
      const title = `${name} ${version}${license === undefined ? '' : ` (${license})`}`;
      byText.set(text, new Set(byText.get(text)).add(title));
    }
  }
  const line = '='.repeat(78);
  const parts = [...byText].map(([text, titles]) => [line, ...titles, line, '', text].join('\n'));
  return `Tocsin is shipped with this software of others.\n\n${parts.join('\n\n')}\n`;
}

/**
 * @param {Component[]} components
 * @param {import('./forms.mjs').Release} release
 * @returns {string}
 */
export function billOfMaterials(components, { version, revision, epoch }) {
  const self = `pkg:generic/tocsin@${version}`;
  const all = sorted(components);
  const bom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: {
      timestamp: new Date(epoch * 1000).toISOString(),
      component: {
        type: 'application',
        'bom-ref': self,
        name: 'tocsin',
        version,
        purl: self,
        licenses: [{ expression: 'Apache-2.0' }],
        properties: [{ name: 'tocsin:revision', value: revision }],
      },
    },
    components: all.map((each) => ({
      type: 'library',
      'bom-ref': each.purl,
      name: each.name,
      version: each.version,
      purl: each.purl,
      licenses: each.license === undefined ? undefined : [{ expression: each.license }],
      properties: [{ name: 'tocsin:place', value: each.place }],
    })),
    dependencies: [{ ref: self, dependsOn: all.map(({ purl }) => purl) }],
  };
  return `${JSON.stringify(bom, null, 2)}\n`;
}

/**
 * Each component once; a package can be both in the bundle and beside it.
 * @param {Component[]} components
 * @returns {Component[]}
 */
function sorted(components) {
  const byPurl = new Map();
  for (const each of components) {
    const places = new Set([...(byPurl.get(each.purl)?.place.split(', ') ?? []), each.place]);
    byPurl.set(each.purl, { ...each, place: [...places].join(', ') });
  }
  return [...byPurl.values()].toSorted((a, b) => (a.purl < b.purl ? -1 : 1));
}
