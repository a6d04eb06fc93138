/** Loads the files of the manual. Each file is fetched when it is first needed, and then kept while the page is open. */

import { useEffect, useState } from 'preact/hooks';
import { serverUrl } from '../../core/address.ts';

export interface Loaded<T> {
  /** The content of the file, or null while it is loading or if loading has failed. */
  readonly value: T | null;
  /** `missing` if the manual has no such file, and `failed` if the server did not send it. */
  readonly problem: 'missing' | 'failed' | null;
  readonly retry: () => void;
}

const loaded = new Map<string, unknown>();

export function fileUrl(name: string): string {
  return serverUrl(`ui/manual/${encodeURIComponent(name)}`);
}

/** Loads the JSON file `name`. If `prepare` is given, its result is returned and kept in place of the file's content. */
export function useFile<T>(name: string, prepare?: (content: never) => Promise<T>): Loaded<T> {
  const [ended, setEnded] = useState<{ name: string; problem: Loaded<T>['problem'] } | null>(null);
  const [retries, setRetries] = useState(0);
  useEffect(() => {
    if (loaded.has(name)) return undefined;
    let isWanted = true;
    const load = async (): Promise<Loaded<T>['problem']> => {
      const response = await fetch(fileUrl(`${name}.json`));
      if (!response.ok) return response.status === 404 ? 'missing' : 'failed';
      const content = (await response.json()) as never;
      loaded.set(name, prepare === undefined ? content : await prepare(content));
      return null;
    };
    void load()
      .catch(() => 'failed' as const)
      .then((problem) => isWanted && setEnded({ name, problem }));
    return () => {
      isWanted = false;
    };
  }, [name, retries]);
  return {
    value: (loaded.get(name) as T | undefined) ?? null,
    problem: ended?.name === name ? ended.problem : null,
    retry: () => setRetries(retries + 1),
  };
}
