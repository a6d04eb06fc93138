/** Declares the description of a form, which is derived from the configuration's schemas for the web interface. */

import { DEFINITION_KINDS, type DefinitionKind } from '#commands/config/definitions.ts';

/** Checks have an editor of their own, and monitors are edited as text. */
export const FORM_KINDS = DEFINITION_KINDS.filter(
  (kind) => kind !== 'checks' && kind !== 'monitors',
);

export type FormKind = (typeof FORM_KINDS)[number];

/** Says for each kind of channel whether the section `global` has its provider. For ntfy, it names the server. */
export interface Providers {
  readonly sms: boolean;
  readonly call: boolean;
  readonly pushover: boolean;
  readonly telegram: boolean;
  readonly ntfy: { readonly url: string } | null;
}

export const NO_PROVIDERS: Providers = {
  sms: false,
  call: false,
  pushover: false,
  telegram: false,
  ntfy: null,
};

/** A value of the type `yaml` has no input field, and can be edited only as text. */
export const FIELD_TYPES = [
  'text',
  'duration',
  'number',
  'flag',
  'choice',
  'name',
  'zone',
  'local-time',
  'routes',
  'matchers',
  'list',
  'map',
  'group',
  'yaml',
] as const;

/** One field of a form. A whole form is a field of the type `group`. */
export interface FormField {
  readonly type: (typeof FIELD_TYPES)[number];
  /** The key of the field in its group. Absent for a whole form, and for the item of a list or map. */
  readonly key?: string;
  readonly title?: string;
  readonly help?: string;
  /** An example, or the default. */
  readonly placeholder?: string;
  /** The value with which the field starts in a new item. */
  readonly proposal?: unknown;
  /** Whether the field is shown at once. The other fields are folded away. */
  readonly isMain?: boolean;
  readonly isRequired?: boolean;
  readonly isSecret?: boolean;
  readonly isMultiline?: boolean;
  /** Whether the field is the list of the integrations of one type. */
  readonly isChannel?: boolean;
  /** Whether a random string is a good value. */
  readonly canGenerate?: boolean;
  /** Whether a list of names may stand in place of the name, as for a shared shift. */
  readonly canShare?: boolean;
  /** What one item of a list or map is called. */
  readonly noun?: string;
  /** The values of a choice. */
  readonly options?: readonly string[];
  /** The kinds of definitions that a name may refer to. */
  readonly refersTo?: readonly DefinitionKind[];
  /** Sets of keys of a group, of which only one set may be used. */
  readonly variants?: readonly { readonly title: string; readonly keys: readonly string[] }[];
  /** The field for each item of a list or map. */
  readonly item?: FormField;
  /** The fields of a group, in their order. */
  readonly fields?: readonly FormField[];
}

type Wording = 'title' | 'help' | 'placeholder' | 'noun';
type Behaviour = 'proposal' | 'options' | 'variants' | 'canGenerate' | 'isMultiline';

/** What a form adds to the field that it derives from a key's schema. The hint of a list or map applies to its items too. */
export interface Hint extends Pick<FormField, Wording | Behaviour> {
  /** A type that is more specific than the type that the schema gives. */
  readonly type?: 'zone' | 'local-time' | 'routes' | 'matchers';
  /** If true, the field is folded away. Otherwise a key that its group lists in `keys` is shown at once. */
  readonly isFolded?: boolean;
  /** The hints for the keys of a group, in the order of their fields. A key with null has no field. */
  readonly keys?: Readonly<Record<string, Hint | null>>;
}

/** The errors and warnings that a form treats specially. Programs rely on these codes, so do not rename a code. */
export const MESSAGE_CODES = [
  'required',
  'needs-channel',
  'ping-url-changes',
  'shift-moves',
  'own-backup',
  'backup-offer',
  'shift-while-away',
  'no-cover',
  'nobody-on-call',
  'unopened-invitation',
  'policy-lost',
  'alerts-end',
  'acknowledger-removed',
  'account-ends',
  'no-admin',
] as const;

export type MessageCode = (typeof MESSAGE_CODES)[number];

/** An error or a warning in parts. `formMessageSchema` of the API describes each part. */
export interface FormMessage {
  readonly detail: string;
  readonly path: string;
  readonly field?: string | undefined;
  readonly message: string;
  readonly hint: string;
  readonly code?: MessageCode | undefined;
  readonly remedy?: { readonly value?: string | undefined } | undefined;
}

/** A warning may be a plain sentence if it has no field, and if its words suit a form. */
export type Warning = string | FormMessage;
