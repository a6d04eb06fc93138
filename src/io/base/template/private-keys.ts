/** Recognizes the labels and annotations that a sender adds for programs. Tocsin's texts for people leave them out. */

/** Whether a name begins and ends with `__`, as Grafana's `__orgId__` does. */
export function isPrivateKey(name: string): boolean {
  return name.startsWith('__') && name.endsWith('__');
}
