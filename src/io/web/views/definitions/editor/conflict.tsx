/**
 * Shown when somebody else has changed the definition that is being edited. It shows their changes, and lets the user
 * choose between the two versions.
 */

import type { DefinitionItem } from '#service/api/definitions.ts';
import { Button } from '../../../components/button.tsx';
import { Diff } from '../../../components/diff.tsx';
import { missingScopeMessage } from '../../../core/access.ts';
import { diffLines } from '../../../core/diff.ts';
import { KINDS } from '../kinds.ts';
import { keysText } from '../words.ts';
import type { Editing } from './editing.ts';

interface ConflictProps {
  readonly editing: Editing;
  /** The version that the server now has, or null if the definition was deleted. */
  readonly theirs: DefinitionItem | null;
}

export function Conflict({ editing, theirs }: ConflictProps) {
  const { base, definition, kind } = editing;
  const { noun, scope } = KINDS[kind];
  const title =
    theirs === null
      ? `Somebody has deleted or renamed this ${noun}`
      : base === null
        ? `A ${noun} with this name exists`
        : theirs.owner === 'file'
          ? `The configuration file has taken this ${noun} over`
          : `Somebody else has changed this ${noun}`;
  const text = theirs === null ? '' : keysText(theirs.definition);
  const changed = base === null ? null : diffLines(keysText(base.definition), text);
  const replaced = diffLines(text, keysText(definition));
  const maySave = theirs?.owner !== 'file' && missingScopeMessage(scope) === null;
  return (
    <section class="card conflict" tabIndex={-1} aria-label="Conflict">
      <div role="alert">
        <h2>{title}</h2>
        <p>
          Your version is not saved, and is still in the editor below.
          {base === null && ' Give it another name to keep both.'}
        </p>
      </div>
      {theirs !== null && (
        <div class="halves">
          {changed !== null && (
            <figure class="definition">
              <figcaption>What they changed</figcaption>
              {changed.length > 0 ? <Diff lines={changed} /> : <p>Nothing, or only a secret.</p>}
            </figure>
          )}
          <figure class="definition">
            <figcaption>What yours would change in theirs</figcaption>
            {replaced.length > 0 ? <Diff lines={replaced} /> : <p>Nothing.</p>}
          </figure>
        </div>
      )}
      <div class="bar">
        {theirs !== null && <Button onClick={() => editing.takeTheirs(theirs)}>Take theirs</Button>}
        {maySave && (
          <Button kind="danger" onClick={() => editing.save(theirs)}>
            {theirs === null ? 'Create it again' : 'Save mine over theirs'}
          </Button>
        )}
      </div>
    </section>
  );
}
