/** Tells the responses of a gateway from those of proxies and other servers. */
import { PawlError, type Problem, WorkflowFailedError } from './errors.js';
import { parse } from './json.js';
import type { HttpResponse } from './platform.js';

const EXCERPT_BYTES_MAX = 200;

type Members = Record<string, unknown>;

/** Whether a JSON object is the answer to a request. */
export type Recogniser = (answer: Members) => boolean;

export type Parser = (response: HttpResponse) => unknown;

const parseText: Parser = ({ text }) => parse(text);

function having(...names: string[]): Recogniser {
  return (answer) => names.every((name) => answer[name] !== undefined && answer[name] !== null);
}

function pageOf(name: string): Recogniser {
  return (answer) => Array.isArray(answer[name]) && answer.next !== undefined;
}

export const isDeployment = having('name', 'version', 'existing');
export const isStart = having('workflowId', 'run', 'status', 'existing');
export const isWorkflow = having('workflowId', 'run', 'status');
export const isState = having('run', 'fresh');
export const isReceipt = having('id', 'source', 'duplicate');
export const isFinishedStep = having('run', 'workflowId', 'repeated');
export const isFollowToken = having('token', 'expiresAt', 'path');
export const isHumanTask = having('id', 'title', 'openedAt');
export const isHumanTaskChange = having('id', 'state', 'actor');
export const isHumanTaskPage = pageOf('tasks');
export const isSchedule = having('definition', 'kind', 'paused');
export const isSchedulePage = having('schedules', 'hasMore');
export const isSearchPage = pageOf('workflows');
export const isFeedPage = pageOf('events');
export const isInput: Recogniser = ({ input }) => input !== undefined;
const isStep = having('fence', 'run', 'step', 'type');

export const isPoll: Recogniser = ({ steps, revoked, leaseMs }) =>
  Array.isArray(steps) &&
  steps.every((step: Members | null) => step && isStep(step)) &&
  Array.isArray(revoked) &&
  typeof leaseMs === 'number' &&
  leaseMs > 0;

export function isResultOf(reports: readonly { fence: string }[]): Recogniser {
  return ({ results }) =>
    Array.isArray(results) &&
    reports.every(({ fence }, index) => {
      const result = results[index] as Members | undefined;
      return result?.fence === fence && typeof result.code === 'string';
    });
}

/** A response that is not from a gateway. */
export class ForeignResponse extends PawlError {
  readonly status: number;

  constructor(url: string, response: HttpResponse) {
    const location = response.header('location');
    const start = new TextEncoder().encode(response.text.slice(0, EXCERPT_BYTES_MAX));
    const text = new TextDecoder().decode(start.subarray(0, EXCERPT_BYTES_MAX), { stream: true });
    const excerpt = text.replace(/[\s\p{Control}]+/gu, ' ').trim();
    super(
      `${url} answered HTTP ${response.status}, which is not a pawl response` +
        (location ? `; Location: ${location}` : '') +
        (excerpt ? `; body: ${excerpt}` : ''),
      {
        code: 'NETWORK',
        outcome: 'unknown',
        retryable: true,
        retryAfterMs: retryAfterMs(response),
      },
    );
    this.status = response.status;
  }
}

function retryAfterMs({ header }: HttpResponse): number | undefined {
  const text = header('retry-after') ?? '';
  if (/^\d+$/.test(text)) return Number(text) * 1000 || undefined;
  if (!/^[A-Z][a-z]+,? .*\d\d:\d\d:\d\d/.test(text)) return undefined;
  // The server's clock may differ from ours. One of HTTP's three formats omits the zone.
  const now = Date.parse(header('date') ?? '') || Date.now();
  return Math.max(Date.parse(text.replace(/( GMT)?$/, ' GMT')) - now, 0) || undefined;
}

function objectOf(response: HttpResponse, read: Parser): Members | undefined {
  try {
    const value = read(response);
    return typeof value === 'object' && value && !Array.isArray(value)
      ? (value as Members)
      : undefined;
  } catch {
    return undefined;
  }
}

function isProblem(body: Members | undefined): body is Problem & { code: string } {
  const { code, outcome, retryable } = body ?? {};
  return typeof code === 'string' && typeof outcome === 'string' && typeof retryable === 'boolean';
}

/** Returns the answer of a gateway, or throws. Without `isAnswer`, the headers identify it. */
export function answerOf(
  url: string,
  response: HttpResponse,
  isAnswer?: Recogniser,
  parseAnswer = parseText,
): unknown {
  const { status } = response;
  if (response.file) return response.file;
  if (response.events) return response.events;
  const body = objectOf(response, status < 300 ? parseAnswer : parseText);
  if (status >= 200 && status < 300) {
    const isFromGateway = Boolean(response.header('pawl-api'));
    if (isAnswer ? body && isAnswer(body) : (body || status === 204) && isFromGateway) {
      return body;
    }
  }
  if (status < 400 || !isProblem(body)) throw new ForeignResponse(url, response);
  const Failure = body.code === 'WORKFLOW_FAILED' ? WorkflowFailedError : PawlError;
  // An earlier copy of the request may have succeeded before the cluster became unavailable.
  const hadNoEffect = body.outcome === 'none' && !(response.mayBeResent && status >= 500);
  throw new Failure(body.detail ?? body.title ?? '', {
    code: body.code,
    outcome: body.outcome === 'accepted' ? 'accepted' : hadNoEffect ? 'none' : 'unknown',
    retryable: body.retryable === true,
    retryAfterMs: retryAfterMs(response),
    response: body,
  });
}
