/** A plot whose library is loaded when it is first shown. */

import { useEffect, useState } from 'preact/hooks';
import type { Plot } from './plot.tsx';

export function LazyPlot(props: Parameters<typeof Plot>[0]) {
  const [Loaded, setLoaded] = useState<typeof Plot | null>(null);
  useEffect(() => {
    import('./plot.tsx').then(
      (module) => setLoaded(() => module.Plot),
      // The text beside it has the same content.
      () => undefined,
    );
  }, []);
  return Loaded && <Loaded {...props} />;
}
