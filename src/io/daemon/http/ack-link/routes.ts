/**
 * Serves `/ack/TOKEN`, the acknowledgement link in a notification.
 *
 * Only POST changes anything, because mail scanners fetch links with GET. The token alone permits an answer, so the
 * link works from any origin and under any host name. The token never appears in a response or a log line.
 */

import { Hono, type Context } from 'hono';
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import type { AckLink } from '#base/lib/ack-links.ts';
import { readerZone } from '#base/lib/text/reader-time.ts';
import { ACK_COMMENT_MAX } from '#commands/on-call/acks.ts';
import { hasPerson } from '#fold/alerting/on-call/directory.ts';
import { notesOf } from '#fold/alerting/on-call/work/notes.ts';
import { nextSteps } from '#service/queries/on-call/next-steps.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { addresseeOf, HAS_LEFT_TEXT, notificationOf } from '../../answers/addressee.ts';
import { takeAnswer, type Answer } from '../../answers/answer.ts';
import { ALL_ALERTS, isBundleLink } from '../../answers/bundle-parts.ts';
import { coverageOf, type Coverage } from '../../answers/coverage.ts';
import { verifyToken } from '../../answers/verify.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import type { Access } from '../auth/auth.ts';
import { formBody } from '../body/request-body.ts';
import { onlyMethods, refusalResponse } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, logTimeNow, type HttpModules } from '../modules.ts';
import { pageHeaders } from '../page.ts';
import { readAckForm, type ReaderClock } from './ack-form.ts';
import { bundlePage } from './bundle-page.ts';
import { answerCall } from './call.ts';
import { answerGraph } from './graph-image.ts';
import { ackPage, endedPage, noticePage, POLICY, type AnswerInDip, type Outcome } from './page.ts';
import { readerOf, type Reader } from './reader.ts';
import { readSeen, SEEN_DIGITS, SEEN_MAX } from './seen-alerts.ts';

/** The maximum size of the form, enough for the longest new and former comment in any alphabet, and the seen alerts. */
const FORM_BYTES_MAX = 20_480 + SEEN_MAX * (SEEN_DIGITS + 1);

export function ackLinkRoutes(modules: HttpModules, access: Access): Hono<HttpEnv> {
  const app = new Hono<HttpEnv>();
  app.use(pageHeaders(POLICY), (c, next) => {
    c.header('Cache-Control', 'no-store');
    c.header('X-Robots-Tag', 'noindex');
    // The web application of ntfy posts from its own origin.
    c.header('Access-Control-Allow-Origin', '*');
    return next();
  });
  app.on(['GET', 'POST'], '/:token', (c) => answer(c, modules, access));
  app.post('/:token/call', (c) => answerCall(c, modules));
  onlyMethods(app, { '/:token': 'GET, HEAD, POST', '/:token/call': 'POST' });
  app.all('/*', unknownLink);
  return app;
}

async function answer(
  c: Context<HttpEnv>,
  modules: HttpModules,
  access: Access,
): Promise<Response> {
  const { node } = modules;
  const verified = await verifyToken(node, c.req.param('token') ?? '');
  if (verified === 'unknown') return unknownLink(c);
  if (verified === 'behind') {
    c.header('Retry-After', '1');
    return notice(
      c,
      503,
      'Try again',
      'This request has acknowledged nothing, and does not stop the escalation. This node is catching up, or has no leader.',
    );
  }
  if (verified === 'expired') {
    return notice(c, 410, 'This link has expired', 'It works for 24 hours. Use a newer message.');
  }
  let link: AckLink = { ...verified, part: c.req.query('part') };
  const listsBundle = isBundleLink(link) && link.part === undefined;
  const covered = (part = link.part): Promise<Coverage> =>
    c.get('work').steps(coverageOf(node.view().state, logTimeNow(node), { ...link, part }));
  const form = c.req.method === 'POST' ? await formBody(c, FORM_BYTES_MAX) : null;
  const addressee = await c.get('work').steps(addresseeOf(node.view().state, link));
  const reader = hasPerson(node.view().state, addressee.author)
    ? undefined
    : await readerOf(c, { access, node }, addressee.author, form?.ok ? form.value('name') : '');
  const isProgram = form?.ok && form.value('needsName') === '' && reader?.author === '';
  const { actor, author }: Pick<Reader, 'actor' | 'author'> =
    reader && !isProgram ? reader : addressee;
  const readerClock = (): ReaderClock => {
    const { state } = node.view();
    const zone = readerZone(state, notificationOf(state, link)?.onCall, author);
    return { at: clientTime(node), zone };
  };
  if (form === null && c.req.query('graph') !== undefined) {
    const { alerts, hasLeft } = await covered();
    if (hasLeft) return notice(c, 410, 'This link no longer works', HAS_LEFT_TEXT);
    return answerGraph(c, modules, alerts, readerClock());
  }
  let answerInDip: AnswerInDip | undefined = undefined;
  let comment = '';
  const show = async (outcome: Outcome, status: ContentfulStatusCode = 200): Promise<Response> => {
    const coverage = await covered(listsBundle ? ALL_ALERTS : link.part);
    if (coverage.hasLeft) return notice(c, 410, 'This link no longer works', HAS_LEFT_TEXT);
    if (coverage.alerts.length === 0 && coverage.hasReplaced) {
      const text =
        'An edit has replaced the alerts of this message, and their check has not been evaluated since. Try again later.';
      return notice(c, 410, 'Nothing to acknowledge yet', text);
    }
    const { index } = node.view();
    const moment = stateAtTime(modules);
    const next = await c
      .get('work')
      .steps(nextSteps(moment, coverage.alerts, coverage.before, 'later'));
    const draft = (await c.get('work').steps(isSaved(moment.state, coverage, comment)))
      ? ''
      : comment;
    const shown = {
      ...moment,
      clock: readerClock(),
      part: link.part,
      draft,
      index,
      next,
      outcome,
      ...coverage,
      author,
      nameFields: reader?.fields,
    };
    if (coverage.alerts.length === 0)
      return c.html(
        endedPage(shown, answerInDip),
        hasTakenEffect(outcome, answerInDip) ? 200 : 410,
      );
    return c.html(await c.get('work').steps((listsBundle ? bundlePage : ackPage)(shown)), status);
  };
  if (form === null) return show('asked');
  if (!form.ok) return show({ problem: form.message }, form.status);
  // The button of ntfy posts no part, and so answers only what the bundle has named.
  if (listsBundle) link = { ...link, part: form.value('part') || undefined };
  const action = form.value('action');
  comment = form.value('comment').trim().slice(0, ACK_COMMENT_MAX).toWellFormed();
  if (author === '') return show({ problem: 'Nothing changed: enter your name first.' }, 400);
  // Enter in the field for the name presses the first button, which saves a note.
  if (action === 'note' && comment === '' && form.value('name') !== '') return show('asked');
  const isSeen = readSeen((field) => form.value(field), node.view().state);
  const { alerts, inDip, isPaused } = await covered();
  if (isSeen !== undefined && alerts.length > 0 && !alerts.some(isSeen))
    return show(
      { problem: 'Nothing changed: the alerts have changed since you opened this page.' },
      409,
    );
  const posted = { actor, author, link, comment, isSeen, shown: form.value('shown') };
  if (action === 'unacknowledge') {
    // Somebody may have taken over since the page was shown, and must keep the alert.
    const isOwn = (each: string): boolean => get(node.view().state.acks, each)?.author === author;
    return alerts.some(isOwn)
      ? show(...(await takeOtherAction(c, modules, action, { ...posted, isSeen: isOwn })))
      : show({ problem: 'Nothing changed: you have no acknowledgement to undo.' }, 409);
  }
  if (action === 'take' || action === 'escalate' || action === 'silence' || action === 'note')
    return show(...(await takeOtherAction(c, modules, action, posted)));
  if (action === 'close') {
    const [outcome, status] = await takeOtherAction(c, modules, action, posted);
    const isAllClosed = 'done' in outcome && (await covered()).alerts.length === 0;
    return isAllClosed ? notice(c, 200, 'Closed', outcome.done) : show(outcome, status);
  }
  if (action !== '' && action !== 'acknowledge')
    return show(
      {
        problem:
          'action must be acknowledge, unacknowledge, take, escalate, silence, close or note',
      },
      400,
    );
  const terms = readAckForm((field) => form.value(field), clientTime(node));
  if (!terms.ok) return show({ problem: terms.message }, 400);
  const { isOutdated, refusal, text } = await takeAnswer(modules, {
    actor,
    author,
    link,
    isSeen,
    action: 'acknowledge',
    channel: 'link',
    terms: terms.value,
  });
  if (refusal !== undefined) {
    const { status } = refusalResponse(c, refusal);
    return show({ problem: `${refusal.message}; try again` }, status as ContentfulStatusCode);
  }
  if (isOutdated) return show({ problem: text }, 409);
  if (inDip.length > 0)
    answerInDip = { hasEndedPause: isPaused, durationMs: terms.value.durationMs };
  return show(listsBundle ? { done: text } : 'posted');
}

/** Whether a request has changed something although none of the link's alerts fires, as an answer during a dip does. */
function hasTakenEffect(outcome: Outcome, answer: AnswerInDip | undefined): boolean {
  if (answer !== undefined) return answer.hasEndedPause || answer.durationMs !== null;
  return typeof outcome !== 'string' && 'done' in outcome;
}

/** Whether one of the link's alerts has the comment as a note, or in its acknowledgement. An empty comment counts as saved. */
function* isSaved(state: State, coverage: Coverage, comment: string): Interruptible<boolean> {
  if (comment === '') return true;
  for (const each of [...coverage.alerts, ...coverage.resolved, ...coverage.reassigned]) {
    const texts = [get(state.acks, each)?.comment, ...notesOf(state, each).map(({ text }) => text)];
    if (texts.some((text) => text?.trim() === comment)) return true;
    yield;
  }
  return false;
}

/**
 * Takes over, unacknowledges, escalates, silences or closes the alerts of a link, or only adds a note. `shown` identifies the page on which the button was
 * pressed. Without it, reloading the page after Escalate would submit the form again, and wake another person.
 */
async function takeOtherAction(
  c: Context<HttpEnv>,
  modules: HttpModules,
  action: Exclude<Answer['action'], 'acknowledge'>,
  {
    comment,
    shown,
    ...answered
  }: Pick<Answer, 'actor' | 'author' | 'isSeen' | 'link'> &
    Readonly<Record<'comment' | 'shown', string>>,
): Promise<readonly [Exclude<Outcome, string>, ContentfulStatusCode]> {
  const { author, link } = answered;
  // Two readers of a chat can each take over from the same page. If both press Escalate, they mean the same step.
  const by = action === 'take' ? ` ${author}` : '';
  const id = `${link.notification} ${link.decidedAt} ${action}${by} ${shown}${link.part ?? ''}${action === 'note' ? ` ${comment}` : ''}`;
  const { refusal, result, text } = await takeAnswer(modules, {
    ...answered,
    action,
    channel: 'link',
    terms: { comment, durationMs: null },
    id,
  });
  if (refusal !== undefined)
    return [{ problem: text }, refusalResponse(c, refusal).status as ContentfulStatusCode];
  return result === 'unchanged' ? [{ problem: text }, 409] : [{ done: text }, 200];
}

function unknownLink(c: Context<HttpEnv>): Response {
  return notice(c, 404, 'This link is not valid', 'Check that it was copied whole.');
}

function notice(
  c: Context<HttpEnv>,
  status: ContentfulStatusCode,
  title: string,
  text: string,
): Response {
  return c.html(noticePage(title, text), status);
}
