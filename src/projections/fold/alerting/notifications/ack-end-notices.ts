/**
 * Creates the notices that tell the author of an acknowledgement that it has run out, or that its alert has resolved.
 * The author may be a person whom no step has paged, or who is no longer on call.
 *
 * The fold creates them at the next flush of the alert's group. Only then is it known whether the escalation pages the
 * author, who then needs no notice.
 */

import { integrationKey } from '#commands/config/config.ts';
import { ACK_ENDED, type Flush } from '#commands/notifications/decisions.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf, routingOf } from '#state/match/routing.ts';
import type { Group } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { Transaction } from '#state/transaction.ts';
import { MEMBERS_PER_YIELD } from '../alerts/groups.ts';
import { isOver } from '../life-cycle/successors.ts';
import { announcedTo } from '../on-call/announced.ts';
import {
  directoryOf,
  escalatesIn,
  escalatingRoutesOf,
  policyOfGroup,
  receiverOfKey,
} from '../on-call/directory.ts';
import { serves } from '../on-call/urgency.ts';
import { alertsOf } from './contents.ts';
import { oweNotice, quietIntegrations } from './notices.ts';

/** The alerts whose acknowledgements by one author have ended: still firing after an expiry, or resolved. */
type Ended = Record<'firing' | 'resolved', string[]>;

/** Creates the notices that are due at a tick. `group` is the row from before the decision. */
export function* announceAckEnds(
  tx: Transaction,
  group: Group,
  command: Flush,
): Interruptible<void> {
  const { config } = configOf(tx).command;
  if (!hasRule(tx, 'ackEndNotices') || !directoryOf(config).isInUse) return;
  const policy = policyOfGroup(tx, group);
  for (const [author, { firing, resolved }] of yield* takeEnded(tx, group, command)) {
    const person = routingOf(config).receivers.get(author);
    if (person?.isPerson !== true) continue;
    const isPaged = command.verdicts.some(
      ({ integration, notify, via }) =>
        notify && via !== undefined && receiverOfKey(integration) === author,
    );
    for (const each of quietIntegrations(
      person.integrations.filter((one) => serves(one, policy)),
    )) {
      yield;
      const integration = integrationKey(author, each);
      // The group itself sends the resolution of each alert that it has announced to the integration.
      const announced = announcedTo(group, integration);
      const untold = each.sendResolved ? resolved.filter((key) => !announced.has(key)) : [];
      for (const selection of [
        { firing: isPaged ? [] : firing, resolved: [] },
        { firing: [], resolved: untold },
      ]) {
        if (selection.firing.length + selection.resolved.length === 0) continue;
        oweNotice(tx, {
          groupText: group.formerText ?? group.text,
          groupLabels: group.labels,
          receiver: author,
          integration,
          reason: ACK_ENDED,
          ...(yield* alertsOf(tx, selection)),
          onCall: { ...(policy && { escalation: policy.name }), person: author },
        });
      }
    }
  }
}

/** Removes the mark `ackEndOwedTo` from the alerts of a decision, and returns the marked alerts by author. */
function* takeEnded(
  tx: Transaction,
  group: Group,
  { firing, muted, resolved }: Flush,
): Interruptible<ReadonlyMap<string, Ended>> {
  const hasPolicy = policyOfGroup(tx, group) !== undefined;
  const byAuthor = new Map<string, Ended>();
  const all = firing.concat(
    resolved,
    muted.map(({ fingerprint }) => fingerprint),
  );
  for (const [i, key] of all.entries()) {
    if (i % MEMBERS_PER_YIELD === MEMBERS_PER_YIELD - 1) yield;
    const alert = tx.get('alerts', key);
    if (alert?.ackEndOwedTo === undefined) continue;
    yield;
    const author = alert.ackEndOwedTo;
    // An expiry means nothing while the alert is muted. An alert that has resolved since the decision waits a tick.
    if (i < firing.length ? alert.resolved : !isOver(alert)) continue;
    // Leave the alert to the group that escalates it, because that group may page the author.
    const isEscalatedHere = hasPolicy && escalatesIn(alert, group);
    if (!isEscalatedHere && escalatingRoutesOf(tx, alert).length > 0) continue;
    // An alert with a catch-all escalates in two groups. Leave it to the group that has paged the author.
    const hasTold = (each: Group | undefined): boolean =>
      Object.keys(each?.told ?? {}).some((integration) => receiverOfKey(integration) === author);
    const isLeft = alert.isWithCatchAll === true && !hasTold(group);
    if (isLeft && alert.groups.some((each) => hasTold(tx.get('groups', each)))) continue;
    tx.update('alerts', key, (row) => {
      delete row.ackEndOwedTo;
    });
    const ended = byAuthor.get(author) ?? { firing: [], resolved: [] };
    byAuthor.set(author, ended);
    ended[alert.resolved ? 'resolved' : 'firing'].push(key);
  }
  return byAuthor;
}
