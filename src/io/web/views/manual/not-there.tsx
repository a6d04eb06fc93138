/** What the manual shows in place of a file that it has not loaded. */

import { Loading, Problem } from '../../components/notices.tsx';
import type { Loaded } from './files.ts';

export function NotThere({ problem, retry }: Loaded<unknown>) {
  if (problem === null) return <Loading />;
  return <Problem message="The server did not send this part of the manual." onRetry={retry} />;
}
