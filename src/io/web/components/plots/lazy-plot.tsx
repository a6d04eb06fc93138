/** A wrapper that loads the plotting library only when a plot is first shown. */

import { useEffect, useState } from 'preact/hooks';
import type { Plot } from './plot.tsx';

export function LazyPlot(props: Parameters<typeof Plot>[0]) {
  const [Loaded, setLoaded] = useState<typeof Plot | null>(null);
  useEffect(() => {
    import('./plot.tsx').then(
      (module) => setLoaded(() => module.Plot),
      // If the library fails to load, show no plot. The text next to it has the same information.
      () => undefined,
    );
  }, []);
  return Loaded && <Loaded {...props} />;
}
