/** Resolves imports that name a layer of src, such as `#state/store/table.ts`. The field `imports` of package.json lists the layers. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

const file = path.join(import.meta.dirname, '../package.json');

/** Returns the file that an import names, or null if the import names a package. */
export function importedFile(specifier, importer) {
  if (specifier.startsWith('.')) return path.resolve(path.dirname(importer), specifier);
  return specifier.startsWith('#') ? createRequire(file).resolve(specifier) : null;
}

/** Returns the package.json for a folder that has src compiled file by file. The compiler leaves such imports as they are. */
export function compiledManifest() {
  const { imports, ...rest } = JSON.parse(readFileSync(file, 'utf8'));
  const compiled = Object.entries(imports).map(([name, to]) => [name, to.replace(/\.ts$/, '.js')]);
  return JSON.stringify({ ...rest, imports: Object.fromEntries(compiled) });
}
