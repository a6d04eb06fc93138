/**
 * Takes the place of the pseudonyms in an export that keeps real names. The rest of the redaction is the same, so free
 * text, settings and credentials are left out or replaced as in any redacted export.
 */

import { SECRET_NAME } from '#base/lib/text/secret-names.ts';
import type { CaptureInPart } from '#fold/sources/conditions/input-patterns.ts';
import { Pseudonyms } from './pseudonyms.ts';

/** The kinds of strings that are names. Every other kind, such as `destination` or `comment`, still gets a pseudonym. */
const NAME_KINDS: ReadonlySet<string> = new Set([
  'escalation',
  'input',
  'interval',
  'node',
  'person',
  'receiver',
  'schedule',
  'source',
  'subscription',
]);

/** Matches a word that may hold a credential: a URL, or an address without a scheme that has a login or parameters. */
const ADDRESS = /:\/\/|:.*@|[?&;]\w+=/;
/** Matches a URL whose path has only short words, such as `/api/healthz`. A longer segment may be a token. */
const PLAIN_URL = /^\w+:\/\/[\w.-]+(?::\d+)?(?:\/[\w.-]{0,7})*$/;
/** Captures the scheme, and the host with its port. It does not match if a login could be mistaken for the host. */
const ORIGIN = /^(\w+:\/\/)(?:[^/?#]*@)?([\w.-]+(?::\d+)?)(?:[/?#][^@]*)?$/;

export class RealNames extends Pseudonyms {
  override readonly keepsNames = true;
  /** The values that captures take from the names of series. The fold takes them again, so they cannot change. */
  readonly #captured = new Set<string>();

  constructor() {
    super(new Set());
  }

  override of(kind: string, text: string): string {
    return NAME_KINDS.has(kind) ? text : super.of(kind, text);
  }

  /** Keeps the value of a label, unless the label is named like a secret. An address keeps only its harmless parts. */
  override value(label: string, text: string): string {
    if (label === 'series' || this.#captured.has(text)) return text;
    if (SECRET_NAME.test(label)) return super.of('hidden', text);
    return text.replaceAll(/\S+/g, (word) => {
      if (!ADDRESS.test(word) || PLAIN_URL.test(word)) return word;
      const [, scheme, host] = ORIGIN.exec(word) ?? [];
      return (scheme === undefined ? '' : `${scheme}${host}/`) + super.of('hidden', word);
    });
  }

  override series(name: string): string {
    return name;
  }

  override learnCapture(_capture: CaptureInPart, text: string): void {
    this.#captured.add(text);
  }
}
