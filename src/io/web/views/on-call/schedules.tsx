/** The tab Schedules. Each row says who is on call now, and who takes turns. */

import { Fragment } from 'preact';
import { ButtonLink } from '../../components/button.tsx';
import { Mark } from '../../components/mark.tsx';
import { UnreachableOnCall } from '../../components/notifications/unreachable.tsx';
import { watchedLink } from '../../core/attention.ts';
import { linkTo } from '../../core/router.ts';
import { momentText } from '../../core/time.ts';
import { DefinitionList, Row } from '../definitions/list/definition-list.tsx';
import type { TabProps } from '../definitions/list/listing.tsx';
import { mapsOf, textsOf, turnsText } from '../definitions/sentences.ts';
import type { Definition } from '../definitions/words.ts';
import { useOnCall } from './data.ts';
import { PeopleLinks } from './names.tsx';

export function Schedules({ query }: TabProps) {
  const states = useOnCall().value?.schedules ?? [];
  const empty = states
    .filter(({ peopleOnCall }) => peopleOnCall.length === 0)
    .map(({ name }) => name);
  const purpose = (
    <>
      A schedule says which of the <a href={watchedLink('people')}>people</a> is on call. A step of
      a <a href={watchedLink('escalations')}>policy</a> pages that person.
    </>
  );
  return (
    <DefinitionList kind="schedules" query={query} purpose={purpose} troubled={empty}>
      {(item) => {
        const { definition, name } = item;
        const state = states.find((each) => each.name === name);
        const calendar = (
          <ButtonLink icon="on-call" href={linkTo(['on-call', name])}>
            Calendar
          </ButtonLink>
        );
        return (
          <Row
            key={name}
            kind="schedules"
            item={item}
            isBad={state?.peopleOnCall.length === 0}
            tools={calendar}
          >
            {state !== undefined && (
              <p>
                {state.peopleOnCall.length === 0 ? (
                  <Mark tone="bad" icon="warning">
                    Nobody is on call
                  </Mark>
                ) : (
                  <>
                    On call now: <PeopleLinks people={state.peopleOnCall} />
                  </>
                )}
                {state.until !== null && ` until ${momentText(state.until)}`}
              </p>
            )}
            <UnreachableOnCall schedule={name} />
            {mapsOf(definition['rotations']).map((rotation, i) => (
              <Rotation key={i} rotation={rotation} />
            ))}
          </Row>
        );
      }}
    </DefinitionList>
  );
}

/** The most turns that a row lists one by one. Of a longer rotation, it gives the numbers and the people. */
const TURNS_MAX = 20;

function Rotation({ rotation }: { readonly rotation: Definition }) {
  const turns = [rotation['people']].flat().map(textsOf);
  const emptyCount = turns.filter((turn) => turn.length === 0).length;
  return (
    <p class="soft">
      {rotation['together'] === true ? 'Together with the rotation above: ' : 'Turns: '}
      {turns.length > TURNS_MAX ? (
        <>
          <PeopleLinks people={[...new Set(turns.flat())]} /> in {turns.length} turns
          {emptyCount > 0 && `, ${emptyCount} of them empty`}
        </>
      ) : (
        turns.map((turn, i) => (
          <Fragment key={i}>
            {i > 0 && ', '}
            <PeopleLinks people={turn} separator=" with " nobody="an empty turn" />
          </Fragment>
        ))
      )}
      ; {turnsText(rotation)}
    </p>
  );
}
