/**
 * Finds out who answers through the link of a receiver. Everybody in a chat shares that link, so its token names nobody.
 * The token still is the permission to answer: credentials only decide under which name.
 */

import type { Context } from 'hono';
import { oneLine } from '#base/lib/text/message-words.ts';
import { hasScope } from '#base/ports/principal.ts';
import { html, type Markup } from '#base/template/markup.ts';
import type { Actor } from '#commands/actor.ts';
import type { Access } from '../auth/auth.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { principalOf } from '../tocsin/identity.ts';

/** A typed name and a receiver's name are each cut to this many characters, so that both fit into the name of an author. */
const NAME_MAX = 80;

export interface Reader {
  /** Empty until the reader has signed in or typed a name. */
  readonly author: string;
  /** Present if the client could also answer without the link. The audit then records the client. */
  readonly actor?: Actor;
  /** The fields that the form needs for the reader's name. */
  readonly fields: Markup;
}

/** `typed` is the posted field `name`. */
export async function readerOf(
  c: Context<HttpEnv>,
  modules: Pick<HttpModules, 'node'> & { readonly access: Access },
  receiver: string,
  typed: string,
): Promise<Reader> {
  const isKnown = await modules.access.recognize(c);
  const { author, matchedPerson, scopes } = principalOf(c, modules);
  const client = isKnown && hasScope(scopes, 'silence') && { actor: c.get('actor') };
  // With `no-referrer`, a browser hides the origin of the form. Over plain HTTP, the form would then look cross-site.
  if (isKnown) c.header('Referrer-Policy', 'same-origin');
  // This field tells the form from a program, which answers as the receiver. A session can end while the page is open.
  const marker = html`<input type="hidden" name="needsName" value="true" />`;
  if (client && author !== '') return { ...client, author, fields: marker };
  const name = oneLine(typed.replaceAll(/\p{Bidi_C}/gu, ''), NAME_MAX);
  // Anybody can type any name, so a guest must not pass for a person who has signed in.
  const suffix = client ? '' : ` (via ${oneLine(receiver, NAME_MAX)})`;
  const kept = html`${marker}<input type="hidden" name="name" value="${name}" />`;
  if (name !== '') return { ...client, author: name + suffix, fields: kept };
  const why = isKnown
    ? 'Your login may only read'
    : html`You are not <a href="../" rel="noreferrer">signed in</a>`;
  const value = author || (matchedPerson ?? c.get('login') ?? '');
  const fields = html`${marker}<label for="name">Your name</label>
    <input id="name" name="name" autocomplete="name" required value="${value}" />
    ${client ? '' : html`<p class="dim">${why}, so others see${suffix} after your name.</p>`}`;
  return { ...client, author: '', fields };
}
