/** Writes the intakes of an account. An intake keeps the vendor's key where it can, so its tool needs only a new URL. */

import { bad, type Parsed } from '#base/lib/parsed.ts';
import { durationText } from '#base/lib/time/durations.ts';
import { Keys } from '#config/sections/keys.ts';
import type { Intake } from '../account.ts';
import { instantText } from '../calendar.ts';
import type { Definition, UrlChange } from '../conversion.ts';
import { notesAbout, subjectOf, type Note } from '../notes.ts';
import { ImportFailure } from '../vendor.ts';
import { acceptedDuration } from './acceptance.ts';
import { withRouting, type SourceContext } from './alert-sources.ts';
import type { NameMap } from './names.ts';

export interface IntakeContext extends SourceContext {
  readonly names: NameMap;
  readonly secretFor: (id: string, name: string) => string;
}

export interface WrittenIntake {
  readonly id: string;
  readonly definition: Definition;
  readonly urlChange: UrlChange;
}

export function writeIntakes(
  intakes: readonly Intake[],
  context: IntakeContext,
): readonly WrittenIntake[] {
  const keys = keysOf(intakes, context);
  return intakes.map((intake) => {
    const { advice, id, oldUrl, path, tool } = intake;
    const [name = '', key] = [context.names.get(id), keys.get(id)];
    const closeAfterMs = acceptedDuration(intake.closeAfterMs ?? 0);
    const base = {
      name,
      key,
      ...(closeAfterMs > 0 && { close_after: durationText(closeAfterMs) }),
    };
    if (!intake.isQuiet) context.notes.push(...maintenanceNotes(intake, name));
    const hasNewKey = key !== intake.key;
    return {
      id,
      definition: withRouting('intake', intake, base, context),
      urlChange: {
        kind: 'intake',
        name,
        tool,
        oldUrl,
        path,
        hasNewKey,
        ...(advice !== undefined && { advice }),
      },
    };
  });
}

function maintenanceNotes(intake: Intake, name: string): readonly Note[] {
  return (intake.maintenance ?? []).map(({ from, to }) => ({
    level: 'action',
    text: 'Maintenance windows are not imported, so the intake pages during its maintenance. Add a silence for each window with the command below it, and give the command your --url.',
    subject: subjectOf('intake', intake),
    detail: `from ${instantText(from)} to ${instantText(to)}`,
    command: `tocsin silence add intake=${name} --start ${instantText(from)} --end ${instantText(to)}`,
  }));
}

/** Returns a valid and unique key for each intake, by the vendor's id. */
function keysOf(
  intakes: readonly Intake[],
  { names, notes, secretFor }: IntakeContext,
): ReadonlyMap<string, string> {
  const used = new Keys(
    'intakes',
    [...names.values()].map((name) => ({ name, keyHash: '' })),
  );
  const keys = new Map<string, string>();
  const take = ({ id }: Intake, key: string): Parsed<unknown> => {
    const taken = key.includes('${')
      ? bad('the key looks like an environment variable')
      : used.add(names.get(id) ?? '', key);
    if (taken.ok) keys.set(id, key);
    return taken;
  };
  // The old keys come first, so that a saved key cannot take the old key of another intake.
  for (const intake of intakes) {
    const note = notesAbout(notes, subjectOf('intake', intake));
    const taken = intake.key === null ? null : take(intake, intake.key);
    if (taken === null) note('action', OLD_KEY_UNKNOWN);
    else if (!taken.ok) note('action', OLD_KEY_REFUSED, taken.message);
  }
  for (const intake of intakes.filter(({ id }) => !keys.has(id))) {
    const name = names.get(intake.id) ?? '';
    const saved = take(intake, secretFor(intake.id, name));
    if (saved.ok) continue;
    throw new ImportFailure(
      `keys.yml has no usable key for the intake "${name}": ${saved.message} (hint: correct the key, or remove its entry, and convert again)`,
    );
  }
  return keys;
}

const OLD_KEY_UNKNOWN =
  'The vendor does not reveal the key, so the intake has a new key. Give the tool the new key, which is in the file of definitions. Or paste the old key into keys.yml, and convert again.';
const OLD_KEY_REFUSED =
  'Tocsin cannot use the old key, so the intake has a new key. Give the tool the new key, which is in the file of definitions.';
