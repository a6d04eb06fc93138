/** The banner's lines about the setup. Without them, a new cluster or the sample company would look like a cluster that pages. */

import { useEffect } from 'preact/hooks';
import { reachingNobody } from '../core/attention.ts';
import { useData } from '../core/data.ts';
import { pastPoint } from '../core/past.ts';
import { linkTo } from '../core/router.ts';
import { isSample, setup, showsFirstSteps } from '../core/setup.ts';
import type { BannerLine } from './banner-lines.tsx';

/** Says that the node was started with `tocsin demo --sample`, so that nobody takes its incidents for real. */
export function sampleLines(): readonly BannerLine[] {
  if (!isSample(setup.value?.started)) return [];
  return [{ key: 'sample', tone: 'info', text: 'This is a sample company with an invented past.' }];
}

/** Keeps {@link setup} up to date, and says if no alert could notify anybody. Once an alert fires, `nobodyLines` says that instead. */
export function useSetupLines(view: string): readonly BannerLine[] {
  const { value } = useData(pastPoint === null ? '/setup' : null, ['config']);
  useEffect(() => {
    setup.value = value;
  }, [value]);
  if (reachingNobody.value !== undefined) return [];
  if (setup.value === null || setup.value.canNotify || view === 'setup') return [];
  const hasChannel = (setup.value.receiver ?? setup.value.person) !== null;
  const text = (
    <>
      Nobody can be notified yet:{' '}
      {hasChannel ? 'no check and no route leads to a channel' : 'there is no channel'}.{' '}
      {!(view === 'alerts' && showsFirstSteps.value) && (
        <a href={linkTo(['setup'])}>Set up paging</a>
      )}
    </>
  );
  return [{ key: 'setup', tone: 'warn', text }];
}
