/**
 * Warns if a file has the mask `<secret>` in place of a real secret, as happens when somebody pastes exported
 * definitions. It is only a warning, because a file that loads must still load after an upgrade.
 */

import { isFields, Scalar, type Path, type Value } from '#base/schema/tree.ts';
import { DEFINITION_KINDS, type DefinitionKind } from '#commands/config/definitions.ts';
import { pathText, type Problem } from '../problems.ts';
import type { Reader } from '../reader.ts';
import { SECRET } from '../redact.ts';
import { hasSecrets, isMasked } from './written.ts';

export interface MaskedSecret {
  readonly kind: DefinitionKind;
  readonly name: string;
  readonly problem: Problem;
}

const MESSAGE = `${SECRET} only stands for a hidden secret`;
const HINT = 'write the real value here';

export function warnOfMasks(reader: Reader): readonly MaskedSecret[] {
  return DEFINITION_KINDS.filter(hasSecrets).flatMap((kind) =>
    reader.items(reader.sections[kind], [kind]).flatMap(([item, at]) => {
      const name = isFields(item) && item['name'] instanceof Scalar ? item['name'].text : '';
      return masksIn(kind, item, []).map((below) => {
        const path = [...at, ...below];
        reader.warning(path, MESSAGE, HINT);
        const place = { file: reader.file, ...reader.positionOf(path), path: pathText(path) };
        return { kind, name, problem: { ...place, message: MESSAGE, hint: HINT } };
      });
    }),
  );
}

function masksIn(kind: DefinitionKind, value: Value, path: Path): readonly Path[] {
  if (value === null) return [];
  if (value instanceof Scalar) return isMasked(kind, path, value.text) ? [path] : [];
  const inner = isFields(value) ? Object.entries(value) : [...value.entries()];
  return inner.flatMap(([step, each]) => masksIn(kind, each, [...path, step]));
}
