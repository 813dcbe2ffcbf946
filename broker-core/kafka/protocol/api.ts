import type { StructCodec } from './schema/struct.ts'
import type { Codec } from './schema/wire.ts'

export type { Records } from './schema/wire.ts'

/** Clients and other brokers send requests to the broker listener. Raft requests and forwarded ones go to the controller listener. */
export type ListenerKind = 'broker' | 'controller'

/** One API of the protocol: its request and response in all versions. */
// oxlint-disable-next-line typescript/no-explicit-any -- without arguments it stands for "some API", as in a dispatch table
export interface Api<Req = any, Res = any> {
  readonly key: number
  /** Kafka's name for the API, such as `ListOffsets`. */
  readonly name: string
  /** Both inclusive. */
  readonly versions: readonly [min: number, max: number]
  /** Set if Kafka 4 has dropped version 0 of this API (KIP-896), but our client still needs it for Kafka 1.1, which has no other. */
  readonly hasRetiredVersion0?: true
  /** First version with compact lengths, tagged fields and flexible headers; Infinity when there is none. */
  readonly flexibleSince: number
  /** The listeners that serve this API. */
  readonly listeners: readonly ListenerKind[]
  /** The newest version is not final, and only advertised if an operator enables such versions (WIRE-12). */
  readonly latestVersionUnstable?: boolean
  readonly request: StructCodec<Req>
  readonly response: StructCodec<Res>
}

export type RequestOf<A> = A extends { readonly request: Codec<infer T> } ? T : never
export type ResponseOf<A> = A extends { readonly response: Codec<infer T> } ? T : never

/** Declares an API; its message types are inferred. */
export function api<Req, Res>(definition: Api<Req, Res>): Api<Req, Res> {
  return definition
}

/** The oldest version that the client can send. */
export const oldestRequestVersion = (it: Pick<Api, 'versions' | 'hasRetiredVersion0'>): number =>
  it.hasRetiredVersion0 ? 0 : it.versions[0]

/** True when `version` is within the schema's range. */
export function hasVersion(it: Api, version: number): boolean {
  return version >= it.versions[0] && version <= it.versions[1]
}
