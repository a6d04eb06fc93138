/** Shows the warnings about the editor's draft beside the fields that cause them. */

import { Button } from '../../../components/button.tsx';
import { Note } from '../../../components/signs.tsx';
import { inPageZone } from '../../../core/time.ts';
import type { Editing } from '../editor/editing.ts';
import { withValue, type Path } from '../forms/values.ts';
import type { Definition } from '../words.ts';

interface FieldWarningsProps {
  readonly editing: Editing;
  /** The path of the field. With an empty path, the warnings that have no field are shown. */
  readonly path: Path;
}

export function FieldWarnings({ editing: { change, warnings }, path }: FieldWarningsProps) {
  const set = (value: unknown): void =>
    change((draft) => withValue(draft, path, value) as Definition);
  const own = warnings.filter((each) => each.path.join() === path.join());
  return (
    <>
      {own.map(({ isExisting, remedy, text, title }) => (
        <Note key={title + text} tone={isExisting ? 'info' : 'warn'}>
          <p role="status">
            {isExisting && 'Already in the saved version: '}
            {path.length === 0 && title !== '' && <strong>{title}: </strong>}
            <bdi>{inPageZone(text)}</bdi>
          </p>
          {remedy && <Button onClick={() => set(remedy.value)}>{remedy.label}</Button>}
        </Note>
      ))}
    </>
  );
}
