/**
 * The SDK announces a large body with `Expect: 100-continue`, but with an agent of ours it sends
 * the body without waiting. A store that rejects the request then resets the connection, and its
 * reason is lost.
 */
import type { Agent, ClientRequest } from 'node:http';

/** Some stores and proxies never answer the announcement. curl waits as long. */
const CONTINUE_WITHIN_MS = 1_000;

type AddRequest = (request: ClientRequest, ...rest: unknown[]) => void;

/** Makes the agent's requests hold back an announced body until the server asks for it. */
export function awaitingContinue<T extends Agent>(agent: T): T {
  const add = (agent as T & { addRequest: AddRequest }).addRequest.bind(agent);
  const addRequest: AddRequest = (request, ...rest) => {
    if (request.getHeader('expect') === '100-continue') holdBody(request);
    add(request, ...rest);
  };
  return Object.assign(agent, { addRequest });
}

function holdBody(request: ClientRequest): void {
  const end = request.end.bind(request);
  request.end = (body?: unknown) => {
    const send = (): void => {
      stopWaiting();
      end(body);
    };
    const timer = setTimeout(send, CONTINUE_WITHIN_MS);
    const stopWaiting = (): void => {
      clearTimeout(timer);
      request.off('continue', send);
    };
    request.once('continue', send).once('close', stopWaiting);
    return request.once('response', (response) => {
      stopWaiting();
      // The server may still expect the body, so the connection cannot be used again.
      if (!request.writableEnded) response.once('end', () => request.destroy());
    });
  };
}
