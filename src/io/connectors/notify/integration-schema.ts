/**
 * Builds the schema of an integration type from its keys, so that each `schema.ts` lists only the keys that are
 * specific to it. `send_resolved`, `timeout` and `http_config` are added here.
 *
 * The schema for the file and the schema for the stored settings are derived from the same keys. The log stores all
 * defaults, so that every build sends the same request. If settings were stored by a build that lacked a key, that key
 * gets its default.
 */

import { z } from 'zod';
import { good, type Parsed } from '#base/lib/parsed.ts';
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
  templated,
  text,
  url,
  type Shape,
} from '#base/schema/fields.ts';
import type { GlobalSettings } from '#base/schema/global.ts';
import { httpConfig, type HttpConfig } from '#base/schema/http-config.ts';
import { addKey, requireKey } from '#base/schema/missing-keys.ts';
import { LIMITS } from '#commands/limits.ts';
import type { SettingsWarning, IntegrationSchema } from './integration.ts';

/**
 * An optional string that is used as it is, such as a secret or a file name. All other strings in an integration are
 * templates.
 */
export const plainText = maybe(text(LIMITS.labelValue));

/** An optional string that is rendered as a template. */
export const template = maybe(templated);

/** The values of the keys as read from the file. A key that the file omits is undefined. */
export type Given<S extends Shape> = { readonly [K in keyof S]: z.infer<S[K]> };

/** The stored settings. A key with a default always has a value. */
export type SettingsOf<S extends Shape, D, H extends boolean = true> = {
  readonly [K in keyof S]: K extends keyof D ? NonNullable<z.infer<S[K]>> : z.infer<S[K]>;
} & (H extends true ? HttpKeys : unknown);

interface HttpKeys {
  /** The configured `timeout`, or 0 for the default. */
  readonly timeout_ms: number;
  /** The item's `http_config`, or else the one in `global`, or else `{}`. */
  readonly http_config: HttpConfig;
}

export interface SchemaDefinition<
  S extends Shape,
  D extends Partial<Given<S>>,
  H extends boolean = true,
> extends Pick<IntegrationSchema<unknown>, 'type' | 'sendResolved' | 'hints'> {
  /**
   * Further keys whose strings are not templates. Keys with the schema {@link plainText} are detected automatically.
   */
  readonly plainKeys?: readonly string[];
  /** The schema of each key, all of them optional. The names are stored in the log, so they must never change. */
  readonly keys: S;
  /** The values of keys that the file omits. */
  readonly defaults: D;
  /** False for a type that is not sent by HTTP and has no `http_config`. */
  readonly isHttp?: H;
  /** Whether it has the key `timeout`. */
  readonly hasTimeout?: boolean;
  /** Validates the keys together. It reports problems with `refuse` from `schema/fields.ts`. */
  readonly check?: (given: Given<S> & CommonKeys, context: z.core.$RefinementCtx) => void;
  /**
   * Returns the values that `global` provides for keys that the item omits, or an error if a required key is set in
   * neither.
   */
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
  const { type, sendResolved, keys, defaults, hints, hasTimeout = false } = definition;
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
    defaults,
    hints,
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
            // An empty string overrides a default, but not a value from `global`. In that case Go treats it as absent.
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
              ...withoutUndefined(Object.entries(inherited.value)),
              ...withoutUndefined(own),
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

function withoutUndefined(
  entries: readonly (readonly [string, unknown])[],
): Record<string, unknown> {
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** Whether at least one of the settings is set. As in Go, an empty string counts as absent. */
export function isGiven(...settings: readonly (string | undefined)[]): boolean {
  return settings.some((setting) => (setting ?? '') !== '');
}

/** The keys of an integration type whose only credential is a secret URL. */
export const webhookUrlKeys = {
  webhook_url: secret(maybe(url)),
  webhook_url_file: plainText,
};

/** Requires exactly one of the two {@link webhookUrlKeys}. */
export function checkWebhookUrl(
  given: Given<typeof webhookUrlKeys>,
  context: z.core.$RefinementCtx,
): void {
  exclusive(context, given, ['webhook_url', 'webhook_url_file']);
  if (isGiven(given.webhook_url, given.webhook_url_file)) return;
  const message = 'one of webhook_url or webhook_url_file must be configured';
  refuse(context, [], message, requireKey('webhook_url', "'https://…'"));
}

/** The keys of every integration type through which a person can answer. */
export const answerKeys = { interactive: maybe(flag), known_people_only: maybe(flag) };

/** The hints for {@link answerKeys} in a chat service. */
export const buttonHints = {
  interactive: {
    title: 'Buttons',
    help: 'Adds Acknowledge, Escalate and Silence to each message. Anybody who sees the message can press them, unless Known people only is on.',
  },
  known_people_only: {
    title: 'Known people only',
    help: 'The buttons work only for people whose ID in this chat service is in the configuration.',
    isFolded: true,
  },
};

export function checkAnswerKeys(
  given: Given<typeof answerKeys>,
  context: z.core.$RefinementCtx,
): void {
  if (given.known_people_only !== true || given.interactive === true) return;
  const fix = 'add interactive: true, or remove known_people_only';
  refuse(context, ['known_people_only'], 'known_people_only needs interactive: true', fix);
}

/** One item of `fields` in an attachment of Slack or Mattermost. */
export const attachmentField = fields({
  title: template,
  value: template,
  short: maybe(flag),
}).superRefine((given, context) => {
  for (const key of ['title', 'value'] as const) {
    if (!isGiven(given[key])) refuse(context, [], `has no ${key}`, addKey(key, 'TEXT'));
  }
});
