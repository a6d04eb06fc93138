/** Loads the code of a component when it is first rendered, which keeps that code out of the first load of the page. */

import type { ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Problem } from './notices.tsx';

/** Returns a component that renders nothing until `load` has resolved. */
export function lazy<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
): ComponentType<Props> {
  let Loaded: ComponentType<Props> | null = null;
  return function Lazy(props) {
    const [state, setState] = useState<'loading' | 'loaded' | 'failed'>('loading');
    // A list may have a lazy component in each row. Only a component that has missed the code is drawn a second time.
    const isMissing = Loaded === null;
    useEffect(() => {
      if (!isMissing) return;
      load().then(
        (component) => {
          Loaded = component;
          setState('loaded');
        },
        () => setState('failed'),
      );
    }, []);
    if (Loaded !== null) return <Loaded {...props} />;
    if (state === 'loading') return null;
    return <Problem message="This part of the page could not be loaded: reload the page." />;
  };
}
