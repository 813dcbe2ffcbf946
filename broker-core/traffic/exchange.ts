// The types with which a broker or a proxy observes its clients' traffic. An exchange is one request and its response. The observer of
// an API turns exchanges into activity rows: statistics such as what a client has produced to a topic.
import type { Api, RequestOf, ResponseOf } from '../kafka/protocol/api.ts'
import type { ConnectionEnd } from '../kafka/wire/inbound-connection.ts'
import type { Client } from './clients.ts'

/** The client end of a connection, as the broker or proxy sees it. */
export interface Peer {
  readonly connectionId: number
  readonly principal: string
  readonly remoteAddress: string
  isClosed(): boolean
  /** Calls the listener once, when the connection has closed. */
  whenClosed?(listener: (end: ConnectionEnd) => void): void
}

/** The library of a client, as it names itself in ApiVersions 3 and later. */
export interface Software {
  readonly name: string
  readonly version: string
}

/** What is known about one connection. Activity rows may still refer to it after it has closed. */
export interface Connection {
  /** Unique within one broker or proxy. */
  readonly id: number
  readonly openedMs: number
  software: Software | null
  /** Undefined until its first request after ApiVersions, since the library and the user are part of a client's identity. */
  client: Client | undefined
  /** The raw client id and principal that `client` was looked up with. */
  clientId: string | null
  principal: string
  requestsInFlight: number
  requests: number
  /** How many assignments a group's coordinator has sent on it. */
  assignments: number
  lastRequestMs: number
  /** When the most recent Fetch started or completed. */
  lastFetchMs: number
  /** The start of the most recent second in which a Fetch returned no records. */
  emptyFetchSecondStartMs: number
  closedMs: number | null
  /** The correlation id of the most recent request whose response an injected fault replaces or drops. */
  faultedRequest: number | null
  readonly fetches: ConnectionFetches
}

/** The part of a connection that the record history (who fetched a record, and when) keeps. It is plain data. */
export interface ConnectionFetches {
  readonly id: number
  /** The number of its Fetch and ShareFetch requests. */
  count: number
  closedMs: number | null
}

/** One request. The buffers of the request and its response will be reused, so an observer must copy any bytes that it keeps. */
export interface Exchange<A extends Api = Api> {
  readonly api: A
  readonly version: number
  readonly request: RequestOf<A>
  readonly connection: Connection
  readonly client: Client
  readonly startedMs: number
  /** True if an injected fault keeps the broker's response from reaching the client. */
  readonly isFaulted: boolean
}

/** Observes the requests and responses of one API. */
export interface ApiObserver<A extends Api = Api> {
  readonly api: A
  /** Called when the request arrives. Needed only for requests that can wait for a long time, or that the broker modifies in place. */
  requested?(exchange: Exchange<A>): void
  /** Called when the request has been handled. `response` is undefined for a Produce with `acks=0`. */
  answered?(exchange: Exchange<A>, response: ResponseOf<A> | undefined, nowMs: number): void
}

export const observe = <A extends Api>(api: A, steps: Omit<ApiObserver<A>, 'api'>): ApiObserver<A> => ({ api, ...steps })

/** Looks up a topic name, because newer versions of some APIs send only the topic id. Undefined for an unknown id. */
export type TopicNames = (topicId: string) => string | undefined

export const resolveTopicName = (name: string, topicId: string, names: TopicNames): string | undefined =>
  name === '' ? names(topicId) : name
