/** The types of the endpoints' requests and answers, and a client with one method for each. */
import type { CallerKind, Endpoint } from './endpoint.ts';
import { AGENT_ENDPOINTS } from './endpoints.ts';

type Endpoints = typeof AGENT_ENDPOINTS;
export type EndpointName = keyof Endpoints;

type Parsed<Row, Part extends string> =
  Row extends Record<Part, (value: unknown) => infer Body> ? Body : undefined;
export type RequestOf<Name extends EndpointName> = Parsed<Endpoints[Name], 'request'>;
export type AnswerOf<Name extends EndpointName> = Endpoints[Name] extends { answer: unknown }
  ? Parsed<Endpoints[Name], 'answer'>
  : // biome-ignore lint/suspicious/noConfusingVoidType: it is used as a return type
    void;

type CallableBy<Caller extends CallerKind> = {
  [Name in EndpointName]: Endpoints[Name] extends { streams: true }
    ? never
    : Caller extends Endpoints[Name]['callers'][number]
      ? Name
      : never;
}[EndpointName];

/** `client.name(target, request, options)`, or `client.name(target, options)` without a body. */
export type AgentClient<Caller extends CallerKind, Target, Options extends unknown[]> = {
  readonly [Name in CallableBy<Caller>]: RequestOf<Name> extends undefined
    ? (target: Target, ...options: Options) => Promise<AnswerOf<Name>>
    : (target: Target, request: RequestOf<Name>, ...options: Options) => Promise<AnswerOf<Name>>;
};

/** What a transport sends. */
export interface AgentCall extends Pick<Endpoint, 'method' | 'path'> {
  readonly body: object | undefined;
  readonly idempotent: boolean;
  readonly timeoutMs: number;
}

const DEFAULT_TIMEOUT_MS = 2_000;

export function endpointsFor<Caller extends CallerKind>(caller: Caller): CallableBy<Caller>[] {
  const rows: [string, Endpoint][] = Object.entries(AGENT_ENDPOINTS);
  return rows
    .filter(([, { callers, streams }]) => callers.includes(caller) && !streams)
    .map(([name]) => name as CallableBy<Caller>);
}

/**
 * @param send the transport; it resolves to the answer's JSON value, or undefined without a body
 * @returns methods that reject with the transport's errors, or ProtocolError for a bad answer
 */
export function createAgentClient<Caller extends CallerKind, Target, Options extends unknown[]>(
  caller: Caller,
  send: (target: Target, call: AgentCall, ...options: Options) => Promise<unknown>,
): AgentClient<Caller, Target, Options> {
  const methodOf =
    ({ method, path, request, answer, idempotent, timeoutMs = DEFAULT_TIMEOUT_MS }: Endpoint) =>
    async (target: Target, ...rest: unknown[]) => {
      const body = request === undefined ? undefined : (rest.shift() as object);
      const call = {
        method,
        path,
        body,
        idempotent: idempotent === true,
        timeoutMs: typeof timeoutMs === 'number' ? timeoutMs : timeoutMs(body as never),
      };
      const value = await send(target, call, ...(rest as Options));
      return answer?.(value);
    };
  const methods = endpointsFor(caller).map((name) => [name, methodOf(AGENT_ENDPOINTS[name])]);
  return Object.fromEntries(methods);
}
