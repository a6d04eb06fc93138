/** Renders the fields of a generated form that contain other fields: groups, lists, maps and channels. */

import { Fragment, type ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { capitalized } from '#base/lib/text/capitalized.ts';
import type { FormField } from '#service/api/forms.ts';
import { Button } from '../../../components/button.tsx';
import { NotifyField } from '../editor/notify-field.tsx';
import { IntakeNotify } from '../intakes/intake-notify.tsx';
import { FieldWarnings } from '../warnings/field-warnings.tsx';
import { isMap, keysText, type Definition } from '../words.ts';
import { Channels } from './channels.tsx';
import { focusSoon, useField, type FieldProps } from './draft-context.ts';
import { isWithin } from './faults.ts';
import { SingleField, TogetherField } from './inputs.tsx';
import { Box, Faults, Help } from './parts.tsx';
import { keptItems, movedUp } from './rotation-order.ts';
import { MatchersField } from './subscription-matchers.tsx';
import { fits, isEmpty, listOf, newItem, proposalOf, valueAt, type Path } from './values.ts';

function Field(props: FieldProps) {
  const { field, label, path } = props;
  const { value } = useField(path);
  if (!fits(field, value)) return <TextOnly path={path} title={label ?? field.title ?? ''} />;
  switch (field.type) {
    case 'group':
      return field.isMain || label !== undefined ? (
        <Part {...props}>
          <GroupFields {...props} />
        </Part>
      ) : (
        <Fold title={field.title ?? ''} path={path} fields={field.fields ?? []} hasOwnFaults>
          <Help text={field.help} />
          <GroupFields {...props} />
        </Fold>
      );
    case 'list':
      return <ListField {...props} />;
    case 'map':
      return <MapField {...props} />;
    case 'matchers':
      return <MatchersField {...props} />;
    case 'routes':
      return <RoutesField {...props} />;
    default:
      return field.key === 'together' ? <TogetherField {...props} /> : <SingleField {...props} />;
  }
}

/** Shows a value that has no field. Such a value is kept as it is, and can be edited in the YAML. */
function TextOnly({ path, title }: { readonly path: Path; readonly title: string }) {
  const { isReadOnly, value, within } = useField(path);
  return (
    <div class="field">
      <span>{title}</span>
      {value !== undefined && <pre>{keysText(value as Definition)}</pre>}
      <Faults texts={within.map(({ text }) => text)} />
      {!isReadOnly && <Help text="This can be edited only in the YAML." />}
    </div>
  );
}

function Part({ children, field, label }: FieldProps & { readonly children: ComponentChildren }) {
  return (
    <fieldset class="field part">
      <legend class={label === undefined ? undefined : 'hidden-text'}>
        {label ?? field.title}
      </legend>
      <div class="stack">
        <Help text={field.help} />
        {children}
      </div>
    </fieldset>
  );
}

/** The fields of a group: first the main fields, and then the others, folded away. */
export function GroupFields({ field, path }: FieldProps) {
  const { editing, notices, own, value } = useField(path);
  const { fields = [], variants = [] } = field;
  const [variant, chooser] = useVariant(field, path);
  const hidden = variants
    .filter((each) => each !== variant)
    .flatMap(({ keys }) => keys)
    .filter((key) => valueAt(value, [key]) === undefined);
  const shown = fields.filter(({ isChannel, key = '' }) => !isChannel && !hidden.includes(key));
  const main = shown.filter(({ isMain }) => isMain);
  const more = shown.filter(({ isMain }) => !isMain);
  const channels = fields.filter(({ isChannel }) => isChannel);
  // The key `setup` only marks what the guided setup has made, so the form does not show it.
  const unknown = Object.keys(isMap(value) ? value : {}).filter(
    (key) => key !== 'setup' && fields.every((each) => each.key !== key),
  );
  const render = (each: FormField) => (
    <Fragment key={each.key}>
      <Field field={each} path={[...path, each.key ?? '']} />
      <FieldWarnings editing={editing} path={[...path, each.key ?? '']} />
      {path.length === 0 && notices[each.key ?? '']}
    </Fragment>
  );
  const firstOfVariant = main.find(({ key = '' }) => variants.some((it) => it.keys.includes(key)));
  return (
    <>
      <Faults texts={own} />
      {main.flatMap((each) => (each === firstOfVariant ? [chooser, render(each)] : [render(each)]))}
      {channels.length > 0 && (
        <Channels types={channels} path={path}>
          {(item, at, label) =>
            fits(item, valueAt(value, at.slice(path.length))) ? (
              <GroupFields field={item} path={at} />
            ) : (
              <TextOnly path={at} title={label} />
            )
          }
        </Channels>
      )}
      {unknown.map((key) => (
        <TextOnly key={key} path={[...path, key]} title={key} />
      ))}
      {main.length === 0
        ? more.map(render)
        : more.length > 0 && (
            <Fold title="More" path={path} fields={more}>
              {more.map(render)}
            </Fold>
          )}
      {typeof path.at(-1) === 'number' && <FieldWarnings editing={editing} path={path} />}
    </>
  );
}

/** Returns the variant that a group uses, such as interval or cron, and the buttons that choose another. */
function useVariant({ fields = [], variants = [] }: FormField, path: Path) {
  const { set, value } = useField(path);
  const last = useRef(variants[0]);
  /** The values of the variants that the user has left, so that going back restores them. */
  const left = useRef(new Map<string, unknown>());
  const chosen =
    variants.find(({ keys }) => valueAt(value, keys.slice(0, 1)) !== undefined) ?? last.current;
  last.current = chosen;
  const choose = (next: typeof chosen): void => {
    if (next === chosen) return;
    for (const key of chosen?.keys ?? []) {
      left.current.set(key, valueAt(value, [key]));
      set(undefined, [key]);
    }
    for (const each of fields) {
      const { key = '' } = each;
      if (next?.keys.includes(key))
        set(valueAt(value, [key]) ?? left.current.get(key) ?? proposalOf(each), [key]);
    }
  };
  const chooser = (
    <div key=" " class="choice">
      {variants.map((each) => (
        <button
          key={each.title}
          type="button"
          aria-pressed={each === chosen}
          onClick={() => choose(each)}
        >
          {each.title}
        </button>
      ))}
    </div>
  );
  return [chosen, chooser] as const;
}

interface FoldProps {
  readonly title: string;
  /** The path of the group, and its fields that are in the fold. */
  readonly path: Path;
  readonly fields: readonly FormField[];
  /** Whether the errors of the group itself are in the fold too. */
  readonly hasOwnFaults?: boolean;
  readonly children: ComponentChildren;
}

/** Folds fields away. Its title names the fields that have a value, and it opens if one of its fields has an error or a warning. */
function Fold({ children, fields, hasOwnFaults, path, title }: FoldProps) {
  const { editing, value, within } = useField(path);
  const warned = editing.warnings.filter((each) => isWithin(each.path, path));
  const [wasOpened, setOpened] = useState(false);
  const hasFault = [...within, ...warned].some(
    (fault) => hasOwnFaults || fields.some(({ key }) => key === fault.path[path.length]),
  );
  const isOpen = wasOpened || hasFault;
  const used = fields.filter(({ key = '' }) => !isEmpty(valueAt(value, [key])));
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setOpened(currentTarget.open)}>
      <summary>
        {title} <span class="soft small">{used.map((each) => each.title).join(', ')}</span>
      </summary>
      {isOpen && <div class="stack">{children}</div>}
    </details>
  );
}

/** The most turns that a rotation shows at first. An imported rotation can have hundreds, which would hide the rest of the form. */
const TURNS_MAX = 20;

function ListField(props: FieldProps) {
  const { field, path } = props;
  const { isReadOnly, own, set, value, within } = useField(path);
  const { item = field, noun = 'item' } = field;
  const box = useRef<HTMLDivElement>(null);
  const items = listOf(value);
  const [isUnfolded, setUnfolded] = useState(false);
  const hasLateFault = within.some((fault) => Number(fault.path[path.length]) >= TURNS_MAX);
  // The rows must stay in view while the user corrects the error.
  if (hasLateFault && !isUnfolded) setUnfolded(true);
  // A form that is read-only has no button that could unfold the rows.
  const shown = item.canShare && !isUnfolded && !isReadOnly ? items.slice(0, TURNS_MAX) : items;
  const rowAt = (i: number) => box.current?.querySelector(':scope > ol')?.children[i];
  // The rows are rebuilt when they move, because a row remembers whether it has a stored secret and what is unfolded.
  const [moves, setMoves] = useState(0);
  const rearrange = (next: readonly unknown[], focused: number): void => {
    set(next.length > 0 || field.isRequired ? next : undefined);
    setMoves(moves + 1);
    focusSoon(() => rowAt(Math.min(focused, next.length - 1)) ?? box.current);
  };
  const add = (added: unknown): void => {
    set([...items, added]);
    setUnfolded(true);
    focusSoon(() => rowAt(items.length));
  };
  const isOrdered = item.type === 'group' || item.refersTo?.join() === 'people';
  const tools = (i: number) => (
    <span class="tools">
      {isOrdered && items.length > 1 && (
        <Button
          kind="quiet"
          icon="up"
          name={`Move ${noun} ${i + 1} up`}
          disabled={i === 0}
          onClick={() => rearrange(...movedUp(items, i))}
        />
      )}
      {(items.length > 1 || !field.isRequired) && (
        <Button
          kind="quiet"
          icon="cross"
          name={`Remove ${noun} ${i + 1}`}
          onClick={() =>
            rearrange(
              keptItems(items, (other) => other !== i),
              i,
            )
          }
        />
      )}
    </span>
  );
  return (
    <Part {...props}>
      <div ref={box} class="rows">
        <ol>
          {shown.map((each, i) => {
            const label = `${capitalized(noun)} ${i + 1}`;
            return item.type === 'group' && isMap(each) ? (
              <li key={`${moves} ${i}`}>
                <Box title={label} tools={tools(i)}>
                  <GroupFields field={item} path={[...path, i]} />
                </Box>
              </li>
            ) : (
              <li key={`${moves} ${i}`} class="row">
                <Field field={item} path={[...path, i]} label={label} />
                {tools(i)}
              </li>
            );
          })}
        </ol>
        <Faults texts={own} />
        {shown.length < items.length && (
          <Button
            kind="quiet"
            icon="down"
            onClick={() => {
              setUnfolded(true);
              focusSoon(() => rowAt(shown.length));
            }}
          >
            Show all {items.length} turns
          </Button>
        )}
        <div class="adders">
          <Button kind="quiet" icon="plus" onClick={() => add(newItem(item))}>
            Add {noun}
          </Button>
          {item.canShare && (
            <Button kind="quiet" icon="plus" onClick={() => add([])}>
              Add empty turn
            </Button>
          )}
        </div>
      </div>
    </Part>
  );
}

/** A map with names of the user's choice, such as labels. */
function MapField(props: FieldProps) {
  const { field, path } = props;
  const { own, set, value } = useField(path);
  const { item = field, noun = 'entry' } = field;
  const box = useRef<HTMLDivElement>(null);
  const map = isMap(value) ? value : {};
  // The rows keep their order while they are edited. An object would move a name such as `1` to the front.
  const order = useRef<readonly string[]>([]);
  const names = [...new Set([...order.current, ...Object.keys(map)])].filter((name) =>
    Object.hasOwn(map, name),
  );
  order.current = names;
  /** A name that the user is typing, and that the draft cannot take because another row has it. */
  const [taken, setTaken] = useState<{ readonly row: number; readonly name: string } | null>(null);
  const rename = (row: number, name: string): void => {
    const isTaken = names.some((each, i) => each === name && i !== row);
    setTaken(isTaken ? { row, name } : null);
    if (isTaken) return;
    order.current = names.with(row, name);
    set(Object.fromEntries(names.map((each, i) => [i === row ? name : each, map[each]])));
  };
  return (
    <Part {...props}>
      <div ref={box} class="rows">
        <ol>
          {names.map((name, i) => (
            <li key={i} class={item.type === 'group' ? 'row named wide' : 'row named'}>
              <input
                ref={(input) =>
                  input?.setCustomValidity(taken?.row === i ? `Another ${noun} has this name.` : '')
                }
                class="input code"
                aria-label={`Name of ${noun} ${i + 1}`}
                placeholder="name"
                autocapitalize="off"
                spellcheck={false}
                value={taken?.row === i ? taken.name : name}
                onInput={({ currentTarget }) => rename(i, currentTarget.value)}
              />
              <Field field={item} path={[...path, name]} label={`Value of ${noun} ${i + 1}`} />
              <Button
                kind="quiet"
                icon="cross"
                name={`Remove ${noun} ${i + 1}`}
                onClick={() => {
                  setTaken(null);
                  set(undefined, [name]);
                  focusSoon(() => box.current);
                }}
              />
            </li>
          ))}
        </ol>
        <Faults texts={own} />
        <Button
          kind="quiet"
          icon="plus"
          onClick={() => {
            if (!names.includes('')) set(newItem(item), ['']);
            focusSoon(() => box.current?.querySelector(':scope > ol > :last-child'));
          }}
        >
          Add {noun}
        </Button>
      </div>
    </Part>
  );
}

/** Whom a heartbeat or an intake notifies. It is the same field as in the editor of checks. */
function RoutesField({ path }: FieldProps) {
  const { editing, own } = useField(path);
  const { definition, kind } = editing;
  // The warnings about lost policies depend on the severity, which has a default only for an intake.
  const check = kind === 'intakes' ? { severity: 'critical', ...definition } : definition;
  const form = { check, change: editing.change, faultsOf: () => own };
  const Field = kind === 'intakes' ? IntakeNotify : NotifyField;
  return <Field form={form} isOfFile={editing.base?.owner === 'file'} />;
}
