/**
 * The Silences view. Depending on the route, it shows the list, one silence, or the form for creating or editing a
 * silence.
 */

import type { Route } from '../../core/router.ts';
import { SilenceDetail } from './detail.tsx';
import { EditSilence, NewSilence } from './form.tsx';
import { SilenceList } from './list.tsx';
import './silences.css';

export function Silences({ path, query }: Route) {
  const [id, action] = path;
  if (id === undefined) return <SilenceList query={query} />;
  if (id === 'new') return <NewSilence query={query} />;
  if (action === 'edit') return <EditSilence key={id} id={id} />;
  return <SilenceDetail key={id} id={id} />;
}
