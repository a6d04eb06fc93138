/**
 * Keeps the last body of each intake, so that a person who writes a mapping can see what the sender sends. The bodies
 * are only in the memory of this member, and never contain the intake's key or the credentials of a URL.
 */

import type { Intake } from '#commands/input/intakes.ts';
import { withoutKey } from '#connectors/intakes/hidden-key.ts';
import { jsonText } from '#connectors/intakes/json.ts';
import type { IntakeRoute } from '#connectors/intakes/translate.ts';
import { withoutUrlCredentials } from '#connectors/intakes/url-credentials.ts';
import type { IntakeBody } from './bodies.ts';

export const LAST_BODY_LIMITS = {
  /** The maximum length of one kept body, in characters. Only the beginning of a longer body is kept. */
  length: 65_536,
  /** The maximum total length of all kept bodies. Beyond it, the oldest bodies are dropped. */
  totalLength: 4 * 1024 * 1024,
  /** The maximum number of kept bodies. */
  count: 1_024,
} as const;

export interface LastBody {
  /** When the body arrived, in epoch milliseconds. */
  readonly at: number;
  readonly route: IntakeRoute;
  readonly text: string;
  readonly truncated: boolean;
}

export class LastBodies {
  /** By the hash of the intake's key, so a renamed intake keeps its body. The oldest body comes first. */
  readonly #byKeyHash = new Map<string, LastBody>();
  #totalLength = 0;

  of({ keyHash }: Pick<Intake, 'keyHash'>): LastBody | undefined {
    return this.#byKeyHash.get(keyHash);
  }

  keep(
    { keyHash }: Pick<Intake, 'keyHash'>,
    key: string,
    body: IntakeBody,
    arrival: Pick<LastBody, 'at' | 'route'>,
  ): void {
    const { count, length, totalLength } = LAST_BODY_LIMITS;
    // JSON is printed anew. Otherwise an escape such as \u0041 in the body could hide the key from the search.
    const written = body.ok
      ? jsonText(body.value, length)
      : body.bytes?.toString('utf8', 0, 4 * length);
    if (written === undefined) return;
    const truncated = written.length > length;
    const whole = withoutUrlCredentials(withoutKey(written.slice(0, length), key));
    // The cut may have left the beginning of a key, with up to three characters for each character of the key. The
    // copy lets the longer original be freed.
    const text = truncated ? Buffer.from(whole.slice(0, -3 * key.length)).toString() : whole;
    this.#drop(keyHash);
    this.#byKeyHash.set(keyHash, { ...arrival, text, truncated });
    this.#totalLength += text.length;
    for (const oldest of this.#byKeyHash.keys()) {
      if (this.#totalLength <= totalLength && this.#byKeyHash.size <= count) break;
      this.#drop(oldest);
    }
  }

  #drop(keyHash: string): void {
    this.#totalLength -= this.#byKeyHash.get(keyHash)?.text.length ?? 0;
    this.#byKeyHash.delete(keyHash);
  }
}
