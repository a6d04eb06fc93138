/** The items of a configuration as they were written, which the reader of configurations gives to the HTTP server. */

export interface WrittenDefinition {
  readonly name: string;
  /** Without secrets. It is text, because thousands of objects from a thread would hold the event loop. */
  readonly json: string;
  /** The `checkKey` that it has if it is a plain check; null if it cannot be one. */
  readonly plainKey: string | null;
}

/** In the order of the file. */
export type WrittenDefinitions = Readonly<
  Record<
    'checks' | 'heartbeats' | 'monitors' | 'receivers' | 'time_intervals',
    readonly WrittenDefinition[]
  >
>;
