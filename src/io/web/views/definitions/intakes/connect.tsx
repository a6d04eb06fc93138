/** Shows what to paste into a tool so that the tool sends to an intake, and whether an event has arrived. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { effectText } from '#base/lib/text/intake-effect.ts';
import type { DefinitionItem } from '#service/api/definitions.ts';
import type { Reach } from '#service/api/forms.ts';
import { Button } from '../../../components/button.tsx';
import { Command } from '../../../components/command.tsx';
import { Confirm } from '../../../components/confirm.tsx';
import { Fact } from '../../../components/fact.tsx';
import { Help } from '../../../components/help.tsx';
import { showMessage } from '../../../components/messages.tsx';
import { Problem } from '../../../components/notices.tsx';
import { showError } from '../../../components/show-error.ts';
import { Note, Sign } from '../../../components/signs.tsx';
import { Time } from '../../../components/time/time.tsx';
import { serverUrl } from '../../../core/address.ts';
import { writeItem } from '../editor/requests.ts';
import { randomKey } from '../forms/values.ts';
import { isLocalUrl, likelyUrl } from '../node-url.ts';
import './intakes.css';
import { newKeys, rememberKey } from './new-keys.ts';
import { likelyTool, toolNamed, TOOLS, type Tool } from './tools.ts';
import { intakeAlertsLink, isRefusing, refusalText } from './words.ts';

type Intake = DefinitionItem<'intakes'>;

interface ConnectProps {
  readonly intake: Intake;
  readonly reach: Reach | undefined;
  /** The tool, if the user has chosen it elsewhere on the page. Otherwise the panel offers the choice. */
  readonly tool?: Tool;
  /** Further help below the warning about a loopback address. */
  readonly loopbackHelp?: ComponentChildren;
}

/** Returns the URL at which a tool most likely reaches Tocsin. Behind a proxy on its machine, that is the external URL. */
function proposedUrl(reach: Reach | undefined): string {
  const url = likelyUrl(reach, serverUrl(''));
  return isLocalUrl(url) && reach?.linkProblem === null ? reach.externalUrl : url;
}

export function Connect({ intake, loopbackHelp, reach, tool: given }: ConnectProps) {
  const { name, status } = intake;
  const made = newKeys.value.get(name);
  // The guess is made once, so that the settings do not change when the first event arrives.
  const [chosen, choose] = useState(made?.tool ?? likelyTool(name, status.lastEvent?.format));
  const tool = given ?? chosen;
  const noun = tool.noun ?? tool.title;
  const [edited, setTyped] = useState<string | null>(null);
  const typed = edited ?? proposedUrl(reach).replace(/\/+$/, '');
  const url = (typed.includes('://') ? typed.trim() : `http://${typed.trim()}`).replace(/\/+$/, '');
  const isValid = /^https?:\/\/[^\s?#]+$/.test(url) && URL.canParse(url);
  const lacksMapping =
    Object.keys(tool.mapping ?? {}).length > 0 && !('mapping' in intake.definition);
  return (
    <div class="connect">
      <div class="abreast">
        {given === undefined && (
          <label class="field">
            <span>Tool</span>
            <select
              class="input"
              value={tool.name}
              onChange={({ currentTarget }) => choose(toolNamed(currentTarget.value) ?? tool)}
            >
              {TOOLS.map((each) => (
                <option key={each.name} value={each.name}>
                  {each.title}
                </option>
              ))}
            </select>
          </label>
        )}
        <label class="field">
          <span>Address at which {noun} reaches Tocsin</span>
          <input
            class="input"
            autocapitalize="none"
            spellcheck={false}
            value={typed}
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
          />
        </label>
      </div>
      {isLocalUrl(url) && (
        <Note tone="warn">
          <p>
            This is a loopback address. It works only if {noun} runs on the same machine as Tocsin,
            and outside a container.{' '}
            {reach?.isHttpLocal === true
              ? 'Tocsin listens on no other address, so start it with another value for --http, or put a proxy in front of it.'
              : 'Type an address that other machines reach.'}
          </p>
          {loopbackHelp}
        </Note>
      )}
      {lacksMapping && (
        <Note tone="warn">
          This intake has no mapping, so {noun} cannot close its alerts. The recipe has the mapping.
        </Note>
      )}
      <p>
        {tool.where}{' '}
        {made !== undefined && (
          <strong>Copy the key now: it is not shown again after you leave this page.</strong>
        )}
      </p>
      {isValid ? (
        <dl class="settings">
          {tool.settings(url, made?.key ?? 'KEY').map(([title, text]) => (
            <Fact key={title} name={title}>
              <Command name={`the text for “${title}”`} text={text} />
            </Fact>
          ))}
        </dl>
      ) : (
        <Problem message="Type an address such as https://tocsin.example.com." />
      )}
      {made === undefined && <HiddenKey intake={intake} />}
      <Arrival intake={intake} />
      <ul class="advice">
        {tool.advice.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
      <div>
        <Help {...tool.recipe}>The whole recipe</Help>
      </div>
    </div>
  );
}

/** Explains the placeholder of the key, and offers to replace the key. */
function HiddenKey({ intake }: { readonly intake: Intake }) {
  const { definition, name, owner, status } = intake;
  const [isAsking, setAsking] = useState(false);
  const replaceKey = async (): Promise<void> => {
    const key = randomKey();
    try {
      await writeItem('intakes', name, { ...definition, key }, intake);
      rememberKey(name, { key, before: status });
      showMessage(`The intake ${name} has a new key.`);
    } catch (error) {
      showError(error);
    }
  };
  return (
    <div class="hidden-key">
      <p class="soft">
        <code>KEY</code> stands for the key of this intake, which{' '}
        {owner === 'api' ? 'is never shown again.' : 'the configuration file sets.'}
      </p>
      {owner === 'api' && (
        <Button icon="refresh" needs="define" onClick={() => setAsking(true)}>
          Make a new key
        </Button>
      )}
      {isAsking && (
        <Confirm
          title="Replace the key?"
          does="Replace the key"
          onConfirm={() => void replaceKey()}
          onClose={() => setAsking(false)}
        >
          <p>
            The old key of <bdi>{name}</bdi> stops working at once. Until you paste the new key into
            the tool, its events are refused and page nobody. Open alerts stay open.
          </p>
        </Confirm>
      )}
    </div>
  );
}

/** The line that waits for the first event, and then describes the newest event or refusal. */
function Arrival({ intake: { name, status } }: { readonly intake: Intake }) {
  const before = newKeys.value.get(name)?.before;
  const lastEvent = status.lastEvent?.at === before?.lastEvent?.at ? null : status.lastEvent;
  const refusal = status.lastRefusal?.at === before?.lastRefusal?.at ? null : status.lastRefusal;
  if (refusal !== null && isRefusing(status)) {
    return (
      <Sign state="failing">
        A request <Time at={refusal.at} /> was <bdi>{refusalText(refusal)}</bdi>
      </Sign>
    );
  }
  if (lastEvent === null) {
    return (
      <Sign state="waiting">
        Waiting for the first event{before?.lastEvent && ' with the new key'}…{' '}
        <span class="soft">A request with a wrong key or URL does not appear here.</span>
      </Sign>
    );
  }
  return (
    <Sign state="done">
      An event arrived <Time at={lastEvent.at} />, and {effectText(lastEvent)}.{' '}
      {lastEvent.warning !== undefined && `${lastEvent.warning}. `}
      {status.open > 0 && <a href={intakeAlertsLink(name)}>Show the open alerts</a>}
    </Sign>
  );
}
