/** Reads the section `subscriptions`. Each subscription becomes one route that is tried beside the routing tree. */

import { fields, flag, maybe, name } from '#base/schema/fields.ts';
import type { Path } from '#base/schema/tree.ts';
import type { Config, Route } from '#commands/config/config.ts';
import type { WrittenRoute } from '#commands/config/definitions.ts';
import { SUBSCRIPTIONS_MAX } from '#commands/config/kinds.ts';
import { routeOfSubscription } from '#commands/config/route-inheritance.ts';
import { SUBSCRIPTION_NAME_MAX, type Subscription } from '#commands/config/subscriptions.ts';
import type { LabelFields } from '../label-fields.ts';
import type { Reader } from '../reader.ts';
import type { Names } from './names.ts';
import { setupField } from './on-call-fields.ts';
import { checkRouteSettings, settingFields, writtenRouteOf } from './routes.ts';
import { teamKey } from './teams.ts';

export function subscriptionFields(labels: LabelFields) {
  return fields({
    name: name(SUBSCRIPTION_NAME_MAX),
    team: teamKey,
    matchers: labels.matchers,
    ...settingFields(labels),
    otherwise: maybe(flag),
    setup: setupField,
  });
}

export interface WrittenSubscription extends Subscription {
  readonly route: WrittenRoute;
  readonly path: Path;
}

export function readSubscriptions(reader: Reader, names: Names): readonly WrittenSubscription[] {
  const items = reader.presentItems(reader.sections['subscriptions'], ['subscriptions']);
  if (items.length === 0) return [];
  if (items.length > SUBSCRIPTIONS_MAX) {
    reader.problem(
      ['subscriptions'],
      `has ${items.length} items; the limit is ${SUBSCRIPTIONS_MAX}`,
    );
    return [];
  }
  names.requireUnique(['subscriptions']);
  const schema = subscriptionFields(reader.labels);
  return items.flatMap(([value, path]) => {
    const given = reader.read(schema, value, path);
    if (given === undefined) return [];
    checkRouteSettings(reader, names, given, path);
    if (given.matchers.length === 0) {
      const hint = 'say which alerts it takes, such as severity="critical"';
      reader.problem([...path, 'matchers'], 'a subscription needs at least one matcher', hint);
    }
    if ((given.escalation ?? '') === '' && (given.receiver ?? '') === '') {
      const hint = 'name a policy under escalation, a receiver under receiver, or both';
      reader.problem([...path, 'escalation'], 'the subscription notifies nobody', hint);
    }
    const model = {
      name: given.name,
      ...(given.otherwise === true && { isOtherwise: true }),
      ...(given.setup !== undefined && { setup: given.setup }),
    };
    return [{ ...model, route: writtenRouteOf(given, []), path }];
  });
}

export function subscriptionModelOf(written: WrittenSubscription): Subscription {
  const { path: _path, route: _route, ...model } = written;
  return model;
}

/** Returns the configuration with the subscriptions added. Their routes go last, so no other route changes its position. */
export function withSubscriptions(config: Config, all: readonly WrittenSubscription[]): Config {
  if (all.length === 0) return config;
  const { route: root } = config;
  const routes = all.map(({ name: own, route }): Route => routeOfSubscription(root, own, route));
  return {
    ...config,
    route: { ...root, routes: [...root.routes, ...routes] },
    subscriptions: all.map(subscriptionModelOf),
  };
}
