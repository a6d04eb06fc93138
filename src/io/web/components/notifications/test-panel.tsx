/** The button "Send a test" for a receiver or person, with the result of the last test. */

import { useState } from 'preact/hooks';
import type { BodyAt } from '../../core/api.ts';
import { channelName } from '../../core/integrations.ts';
import {
  lastTestOf,
  rememberDraftTest,
  rememberTest,
  type LastTest,
} from '../../core/last-tests.ts';
import { requireName } from '../../core/name-error.ts';
import { call, hasStatus } from '../../core/request.ts';
import { now } from '../../core/time.ts';
import { Button } from '../button.tsx';
import { Mark } from '../mark.tsx';
import { Problem } from '../notices.tsx';
import { Time } from '../time/time.tsx';
import './test-panel.css';
import { useAction } from '../use-action.ts';
import { failureText } from './failure-text.ts';

/** The server gives each channel 30 seconds for the test alert, and 30 more for its resolution. */
export const TEST_TIMEOUT_MS = 70_000;

type Sent = LastTest['sent'];

interface TestPanelProps {
  readonly kind: 'receivers' | 'people';
  readonly name: string;
  /** The version of the stored definition. Undefined for a definition that is not saved yet. */
  readonly version: number | undefined;
  /** An unsaved draft to test in place of the stored definition. */
  readonly draft?: Readonly<Record<string, unknown>> | null;
  /** Called with the error if the draft is invalid. */
  readonly onInvalid?: (error: unknown) => void;
}

export function TestPanel({ draft = null, kind, name, onInvalid, version }: TestPanelProps) {
  const { isBusy, problem, run } = useAction();
  const [ofDraft, setOfDraft] = useState<{ text: string; at: number; sent: Sent } | null>(null);
  const text = JSON.stringify(draft);
  const send = async (): Promise<void> => {
    try {
      const body = draft === null ? {} : { kind, definition: draft };
      const test = { sent: await sendTest(name, body), at: now.peek() };
      if (draft === null) rememberTest({ ...test, name, version: version ?? 0 });
      else rememberDraftTest(draft, test);
      setOfDraft({ ...test, text });
    } catch (error) {
      if (!hasStatus(error, 400) || onInvalid === undefined) throw error;
      onInvalid(error);
    }
  };
  const last = draft === null ? lastTestOf(name, version) : ofDraft?.text === text ? ofDraft : null;
  return (
    <div class="test-panel">
      <div class="bar changes">
        <Button icon="notifications" needs="admin" onClick={() => run(send)}>
          {isBusy ? 'Sending…' : 'Send a test'}
        </Button>
        <span class="soft small">
          {draft === null ? 'Sends' : 'Saves nothing, and sends'} a real message to each channel.
        </span>
      </div>
      <div aria-live="polite">
        <Problem message={problem} />
        {last && !isBusy && problem === null && <TestResult {...last} draft={draft} />}
      </div>
    </div>
  );
}

export async function sendTest(
  name: string,
  body: BodyAt<'POST /receivers/{name}/test'>,
): Promise<Sent> {
  requireName(name);
  const signal = AbortSignal.timeout(TEST_TIMEOUT_MS);
  return (await call('POST /receivers/{name}/test', { name, body, signal })).sent;
}

/** Names a channel. Only the draft knows whether an unsaved channel of Twilio is a call. */
function nameIn(draft: object | null, key: string): string {
  const position = /\/twilio\[(\d+)\]$/.exec(key)?.[1];
  if (draft === null || position === undefined) return channelName(key);
  const { twilio_configs: all } = draft as { twilio_configs?: readonly { type?: string }[] };
  return all?.[Number(position)]?.type === 'call' ? 'Call' : 'SMS';
}

export function TestResult({
  at,
  draft,
  sent,
}: Pick<LastTest, 'at' | 'sent'> & { readonly draft: object | null }) {
  if (sent.length === 0)
    return <Problem message="Nothing was sent, because there is no channel." />;
  // The resolution of the test alert is worth a line only if it has failed.
  const shown = sent.filter(({ alert, result }) => alert === 'firing' || result !== 'delivered');
  return (
    <>
      <p class="soft small">
        Last test <Time at={new Date(at).toISOString()} />
      </p>
      <ul>
        {shown.map(({ alert, detail, integration, result, status, wayBack }) => (
          <li key={`${integration} ${alert}`}>
            <TestMark result={result} />
            <span>
              <bdi>{nameIn(draft, integration)}</bdi>
              {alert === 'resolved' && ', the resolution'}
              {result !== 'delivered' && (
                <span class="soft small"> {failureText(detail, status)}</span>
              )}
              {(result === 'delivered' || result === 'unconfirmed') &&
                wayBack?.problem === null &&
                wayBack.warning === undefined && (
                  <span class="soft small"> Answers can arrive.</span>
                )}
            </span>
          </li>
        ))}
      </ul>
      {sent.map(
        ({ integration, wayBack }) =>
          typeof (wayBack?.problem ?? wayBack?.warning) === 'string' && (
            <Problem
              key={integration}
              message={
                typeof wayBack?.problem === 'string'
                  ? `Answers by ${nameIn(draft, integration)} cannot arrive: ${wayBack.problem}`
                  : `Check the answers by ${nameIn(draft, integration)}: ${wayBack?.warning}`
              }
            />
          ),
      )}
    </>
  );
}

const MARKS = {
  delivered: ['good', 'check', 'delivered'],
  unconfirmed: ['warn', 'question', 'unconfirmed'],
  unknown: ['warn', 'question', 'uncertain'],
  retry: ['bad', 'warning', 'failed'],
  rejected: ['bad', 'warning', 'failed'],
} as const;

function TestMark({
  result,
  prefix = '',
}: Pick<Sent[number], 'result'> & { readonly prefix?: string }) {
  const [tone, icon, word] = MARKS[result];
  return (
    <Mark tone={tone} icon={icon}>
      {prefix + word}
    </Mark>
  );
}

/** Sums up the last test of a stored definition in one mark. It shows nothing if this browser has sent no test. */
export function LastTestMark({ name, version }: Pick<LastTest, 'name' | 'version'>) {
  const sent = lastTestOf(name, version)?.sent ?? [];
  const worst =
    sent.find(({ result }) => MARKS[result][0] === 'bad') ??
    sent.find(({ result }) => result !== 'delivered') ??
    sent[0];
  if (worst?.result === 'delivered' && sent.some(({ wayBack }) => wayBack?.problem)) {
    return (
      <Mark tone="warn" icon="warning">
        test: answers cannot arrive
      </Mark>
    );
  }
  return worst === undefined ? null : <TestMark result={worst.result} prefix="test " />;
}
