/**
 * The commands of an entry with pseudonyms: the same ones in the same order, except for imported
 * notifications.
 */

import type { Command } from '../../../../commands/command.ts';
import type { Define } from '../../../../commands/definitions.ts';
import { fingerprint } from '../../../../commands/labels.ts';
import type { Words, RedactedConfig } from './words.ts';
import { defineIn, type DefinitionWords } from './definitions.ts';
import {
  ackIn,
  calendarLinkIn,
  contentIn,
  escalationIn,
  verdictIn,
  overrideIn,
} from './on-call.ts';
import { evaluationIn } from './rules.ts';
import { actorIn, mutedIn, pollersIn } from './state.ts';

export interface CommandWords extends DefinitionWords {
  readonly tookEffect: (command: Define) => boolean;
  readonly redacted: RedactedConfig;
  /** The new key of a group, by the state before the entry. */
  readonly groupKey: (key: string) => string;
}

export function redactedCommand(command: Command, words: CommandWords): readonly Command[] {
  const { groupKey, names, patterns, redacted } = words;
  switch (command.kind) {
    case 'observe':
      return [
        {
          ...command,
          source: names.of('source', command.source),
          names: command.names.map((name) => names.series(name)),
        },
      ];
    case 'alerts':
      // A later refresh names it by its fingerprint, also if it never fires.
      for (const { labels } of command.alerts) names.learn(fingerprint(labels), labels);
      return [
        {
          ...command,
          source: names.of('source', command.source),
          alerts: command.alerts.map((alert) => ({
            ...alert,
            labels: names.labels(alert.labels),
            annotations: [],
            generatorUrl: names.generatorUrl(alert.generatorUrl),
          })),
        },
      ];
    case 'refresh': {
      const fingerprints = command.fingerprints.map((each) => names.fingerprint(each));
      return [{ ...command, source: names.of('source', command.source), fingerprints }];
    }
    case 'silence':
      return [
        {
          ...withoutActor(command, words),
          matchers: command.matchers.map((matcher) => patterns.matcher(matcher)),
          createdBy: names.of('person', command.createdBy),
          comment: '',
          annotations: [],
        },
      ];
    case 'expireSilence':
      return [withoutActor(command, words)];
    case 'config': {
      const { actor, kind, ...applied } = command;
      // Only the new form is copied: a field that it lacks, such as the templates, must not remain.
      const by = actor === undefined ? {} : { actor };
      return [withoutActor({ ...redacted(applied), ...by, kind }, words)];
    }
    case 'flush':
      return [
        {
          ...contentIn(command, names),
          group: groupKey(command.group),
          ...(command.overdue && { overdue: command.overdue.map((key) => names.integration(key)) }),
          muted: command.muted.map((muted) => mutedIn(muted, words)),
          verdicts: command.verdicts.map((verdict) => verdictIn(verdict, names)),
          ...(command.escalation?.next && {
            escalation: {
              ...command.escalation,
              next: escalationIn(command.escalation.next, names),
            },
          }),
        },
      ];
    case 'digest': {
      const groups = command.groups.map((part) => ({
        ...contentIn(part, names),
        group: groupKey(part.group),
      }));
      return [{ ...command, integration: names.integration(command.integration), groups }];
    }
    case 'ack':
    case 'unack': {
      const alerts = command.alerts.map((each) => names.fingerprint(each));
      const own = command.kind === 'ack' ? ackIn(command, names) : command;
      return [{ ...withoutActor(own, words), alerts }];
    }
    case 'override':
    case 'cancelOverride': {
      const own = command.kind === 'override' ? overrideIn(command, names) : command;
      return [{ ...withoutActor(own, words), schedule: names.of('schedule', command.schedule) }];
    }
    case 'calendarLink':
      return [withoutActor(calendarLinkIn(command, names), words)];
    case 'revokeCalendarLink':
      return [withoutActor(command, words)];
    case 'attempt':
    case 'lead':
    case 'lost':
      return [{ ...command, node: names.of('node', command.node) }];
    case 'outcome': {
      const { receipt: _receipt, ...outcome } = command;
      return [{ ...outcome, detail: codeIn(command.detail) }];
    }
    case 'member': {
      const name = names.of('node', command.name);
      return [{ ...command, name, peer: '', http: '', configHash: '' }];
    }
    case 'pollers':
      return [{ ...command, ...pollersIn(command, words) }];
    case 'admin': {
      const subject = names.of('subject', command.subject);
      return [{ ...withoutActor(command, words), subject, detail: '' }];
    }
    case 'ping': {
      const { exitStatus, kind, runId, signal } = command;
      const heartbeat = names.value('alertname', command.heartbeat);
      const run = runId === undefined ? {} : { runId: names.runId(runId) };
      return [{ kind, heartbeat, signal, exitStatus, output: '', ...run }];
    }
    case 'sender': {
      const terms = command.terms && names.senderTerms(command.terms);
      return [
        { ...withoutActor(command, words), sender: names.value('shard', command.sender), terms },
      ];
    }
    case 'takeOver': {
      const series = command.series.map(({ alerts, name }) => ({
        name: names.series(name),
        alerts: alerts.map((each) => ({
          ...each,
          fingerprint: names.fingerprint(each.fingerprint),
        })),
      }));
      return [{ ...command, series }];
    }
    case 'schedule':
      return [{ ...command, heartbeat: names.value('alertname', command.heartbeat) }];
    case 'evaluation':
      return [evaluationIn(command, names)];
    case 'define':
      return [withoutActor(defineIn(command, words.tookEffect(command), words), words)];
    case 'imported':
    case 'linkKey':
    case 'polls':
      return [];
    case 'clock':
    case 'forgetMember':
    case 'forgetSeries':
    case 'reducers':
    case 'request':
    case 'room':
      return [command];
  }
}

/** With the pseudonym of whoever did it, where that is recorded. */
function withoutActor<Acted extends { readonly actor?: Parameters<typeof actorIn>[0] | undefined }>(
  command: Acted,
  words: Words,
): Acted {
  const actor = actorIn(command.actor ?? null, words);
  return actor === null ? command : { ...command, actor };
}

/** Of an error only its code stays, such as `ECONNREFUSED`: the rest may name hosts and tokens. */
function codeIn(detail: string): string {
  return /\bE[A-Z]{4,15}\b/.exec(detail)?.[0] ?? '';
}
