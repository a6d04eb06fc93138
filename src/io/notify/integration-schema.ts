/**
 * Makes the schema of an integration out of its keys, so that a `schema.ts` lists only what is its own.
 *
 * Promise: what a file has and what is stored use the same schemas, key by key. The command stores all
 * defaults, so that every build sends the same; `send_resolved`, `timeout` and `http_config` are read
 * for all. Stored settings of a build that did not have a key get the default of that key.
 */

import { z } from 'zod';
import { LIMITS } from '../../commands/limits.ts';
import {
  exclusive,
  fields,
  flag,
  goDuration,
  lazy,
  maybe,
  refuse,
  secret,
  storedForm,
  text,
  url,
  type Shape,
} from '../schema/fields.ts';
import type { GlobalSettings } from '../schema/global.ts';
import { httpConfig, type HttpConfig } from '../schema/http-config.ts';
import { good, type Parsed } from '../lib/parsed.ts';
import type { SettingsWarning, IntegrationSchema } from './integration.ts';

/** A text that stays as it is: a secret, a name of a file, a word. All other texts are templates. */
export const plainText = maybe(text(LIMITS.labelValue));

/** What the keys of a file are read as; a key that is not in the file is undefined. */
export type Given<S extends Shape> = { readonly [K in keyof S]: z.infer<S[K]> };

/** What is stored: the keys with a default always have a value. */
export type SettingsOf<S extends Shape, D, H extends boolean = true> = {
  readonly [K in keyof S]: K extends keyof D ? NonNullable<z.infer<S[K]>> : z.infer<S[K]>;
} & (H extends true ? HttpKeys : unknown);

interface HttpKeys {
  /** 0 for the limit of all integrations. */
  readonly timeout_ms: number;
  /** `{}` when neither the receiver nor `global` has one. */
  readonly http_config: HttpConfig;
}

export interface SchemaDefinition<
  S extends Shape,
  D extends Partial<Given<S>>,
  H extends boolean = true,
> {
  /** `slack` for `slack_configs`. The log has this name: it is permanent. */
  readonly type: string;
  /** The default for `send_resolved`. */
  readonly sendResolved: boolean;
  /** Keys with parts that are no templates; those with a {@link plainText} are known. */
  readonly plainKeys?: readonly string[];
  /** The keys of an item, each optional; their names in the log are permanent. */
  readonly keys: S;
  /** What a key is when the file does not have it. */
  readonly defaults: D;
  /** False for a type that is not sent by HTTP and has no `http_config`. */
  readonly isHttp?: H;
  /** Whether it has the key `timeout`. */
  readonly hasTimeout?: boolean;
  /** Refuses keys that contradict each other, with `refuse` of `schema/fields.ts`. */
  readonly check?: (given: Given<S> & CommonKeys, context: z.core.$RefinementCtx) => void;
  /** What `global` has for keys that the file left out; the refusal when nothing has a key that is needed. */
  readonly fromGlobal?: (
    given: Given<S> & CommonKeys,
    global: GlobalSettings,
  ) => Parsed<Partial<Given<S> & Pick<HttpKeys, 'http_config'>>>;
  /** See {@link IntegrationSchema.warning}. */
  readonly warning?: (settings: SettingsOf<S, D, H>) => SettingsWarning | null;
}

interface CommonKeys {
  readonly send_resolved: boolean | undefined;
  readonly http_config: HttpConfig | undefined;
}

export function integrationSchema<
  S extends Shape,
  const D extends Partial<Given<S>>,
  H extends boolean = true,
>(definition: SchemaDefinition<S, D, H>): IntegrationSchema<SettingsOf<S, D, H>> {
  const { type, sendResolved, keys, defaults, hasTimeout = false } = definition;
  const isHttp = definition.isHttp !== false;
  const common = {
    send_resolved: maybe(flag),
    ...(isHttp ? { http_config: maybe(httpConfig) } : {}),
    ...(hasTimeout ? { timeout: maybe(goDuration) } : {}),
  };
  const file = () =>
    fields({ ...keys, ...common }).superRefine((given, context) =>
      definition.check?.(given as Given<S> & CommonKeys, context),
    );
  return {
    type,
    sendResolved,
    plainKeys: [
      ...Object.keys(keys).filter(
        (key) => keys[key] === plainText || keys[key] === secret(plainText),
      ),
      ...(definition.plainKeys ?? []),
    ],
    warning: (settings) => definition.warning?.(settings) ?? null,
    item: lazy(() =>
      file().transform((read) => {
        const given = read as Given<S> & CommonKeys & { readonly timeout?: number };
        return {
          sendResolved: given.send_resolved,
          settings: (global: GlobalSettings): Parsed<SettingsOf<S, D, H>> => {
            const inherited = definition.fromGlobal?.(given, global) ?? good({});
            if (!inherited.ok) return inherited;
            const isInherited = (key: string): boolean =>
              (inherited.value as Readonly<Record<string, unknown>>)[key] !== undefined;
            // An empty text is a text, but where `global` has another: there Go takes it for none.
            const own = Object.keys(keys)
              .map((key) => [key, given[key]] as const)
              .filter(([key, value]) => !(value === '' && isInherited(key)));
            return good({
              ...defaults,
              ...(isHttp
                ? {
                    timeout_ms: given.timeout ?? 0,
                    http_config: given.http_config ?? global.http_config ?? {},
                  }
                : {}),
              ...defined(Object.entries(inherited.value)),
              ...defined(own),
            } as unknown as SettingsOf<S, D, H>);
          },
        };
      }),
    ),
    stored: z.lazy(() =>
      z.object({
        ...Object.fromEntries(
          Object.entries(keys).map(([key, schema]) => {
            const form = storedForm(schema);
            return [key, key in defaults ? form.default((defaults as Given<S>)[key]) : form];
          }),
        ),
        ...(isHttp
          ? {
              timeout_ms: z.number().default(0),
              http_config: storedForm(httpConfig).default({} as z.infer<typeof httpConfig>),
            }
          : {}),
      }),
    ) as unknown as z.ZodType<SettingsOf<S, D, H>>,
  };
}

function defined(entries: readonly (readonly [string, unknown])[]): Record<string, unknown> {
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** Whether one of some settings has a text; an empty one is none, as in Go. */
export function isGiven(...settings: readonly (string | undefined)[]): boolean {
  return settings.some((setting) => (setting ?? '') !== '');
}

/** The keys of a type that is reached under one secret URL. */
export const webhookUrlKeys = {
  webhook_url: secret(maybe(url)),
  webhook_url_file: plainText,
};

/** Refuses both of {@link webhookUrlKeys}, and neither. */
export function checkWebhookUrl(
  given: Given<typeof webhookUrlKeys>,
  context: z.core.$RefinementCtx,
): void {
  exclusive(context, given, ['webhook_url', 'webhook_url_file']);
  if (isGiven(given.webhook_url, given.webhook_url_file)) return;
  const message = 'one of webhook_url or webhook_url_file must be configured';
  refuse(context, [], message, "add webhook_url: 'https://…'");
}
