// The controller's handling of requests to create, renew and expire delegation tokens (KIP-48). Each function returns the response
// and the metadata records to write, and changes nothing itself.

import { uuidFromRandom } from '../../../kafka/base/bytes/uuid.ts'
import { type KafkaErrorName, errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { createDelegationToken } from '../../../kafka/protocol/messages/38-create-delegation-token.ts'
import type { expireDelegationToken } from '../../../kafka/protocol/messages/40-expire-delegation-token.ts'
import type { renewDelegationToken } from '../../../kafka/protocol/messages/39-renew-delegation-token.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import type { MetadataImage } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'

export type DelegationToken = MetadataImage['delegationTokens'] extends ReadonlyMap<string, infer Token> ? Token : never

/** The controller's `delegation.token.*` settings, and the functions that it needs for tokens. */
export interface DelegationTokenRules {
  readonly maxLifetimeMs: number
  /** `delegation.token.expiry.time.ms`: how long a token stays valid without being renewed. */
  readonly renewalMs: number
  /** Returns the HMAC of a token, which is its password (KIP-48). */
  keyOf(tokenId: string): Uint8Array
  /** Compares two HMACs. */
  equals(left: Uint8Array, right: Uint8Array): boolean
  /** Returns the time by the wall clock. */
  nowMs(): number
}

type CreateResponse = ResponseOf<typeof createDelegationToken>
type RenewResponse = ResponseOf<typeof renewDelegationToken>

const reject = (error: KafkaErrorName): ControllerDecision<RenewResponse> => ({
  records: [],
  reply: { errorCode: errorCode(error), expiryTimestampMs: -1, throttleTimeMs: 0 },
})

/** CreateDelegationToken (API key 38, KIP-48). It also removes the tokens that have expired. */
export function decideCreateToken(
  state: ControllerState,
  request: RequestOf<typeof createDelegationToken>,
  requester: string,
  rules: DelegationTokenRules,
): ControllerDecision<CreateResponse> {
  const owner = request.ownerPrincipalName ? `${request.ownerPrincipalType || 'User'}:${request.ownerPrincipalName}` : requester
  const { zero: defaultFields } = createDelegationToken.response
  const emptyReply = { ...defaultFields, ...parseTokenOwner(owner), ...parseTokenRequester(requester) }
  if (request.renewers.some(({ principalType }) => principalType !== 'User'))
    return { records: [], reply: { ...emptyReply, errorCode: errorCode('INVALID_PRINCIPAL_TYPE') } }
  const nowMs = rules.nowMs()
  const lifetimeMs = limitRequestedMs(request.maxLifetimeMs, rules.maxLifetimeMs)
  const maxTimestamp = nowMs + lifetimeMs
  const token: MetadataRecord & { type: 'DelegationTokenRecord' } = {
    type: 'DelegationTokenRecord',
    owner,
    requester,
    renewers: request.renewers.map(({ principalName, principalType }) => `${principalType}:${principalName}`),
    issueTimestamp: nowMs,
    maxTimestamp,
    expirationTimestamp: Math.min(maxTimestamp, nowMs + rules.renewalMs),
    tokenId: uuidFromRandom(state.random.bytes(16)),
  }
  const reply = {
    ...emptyReply,
    issueTimestampMs: nowMs,
    expiryTimestampMs: token.expirationTimestamp,
    maxTimestampMs: maxTimestamp,
    tokenId: token.tokenId,
    hmac: rules.keyOf(token.tokenId),
  }
  return { records: [...listExpiredTokenRemovals(state, nowMs), token], reply }
}

const listExpiredTokenRemovals = ({ image }: ControllerState, nowMs: number): MetadataRecord[] =>
  [...image.delegationTokens.values()]
    .filter(({ expirationTimestamp }) => expirationTimestamp < nowMs)
    .map(({ tokenId }) => ({ type: 'RemoveDelegationTokenRecord', tokenId }))

/** A request may ask for less than the configured time. A value of 0 or below asks for the configured time. */
const limitRequestedMs = (requestedMs: number, configuredMs: number): number =>
  requestedMs > 0 ? Math.min(configuredMs, requestedMs) : configuredMs

/** RenewDelegationToken (39). */
export function decideRenewToken(
  state: ControllerState,
  { hmac, renewPeriodMs }: RequestOf<typeof renewDelegationToken>,
  user: string,
  rules: DelegationTokenRules,
): ControllerDecision<RenewResponse> {
  const token = findToken(state, hmac, rules)
  const nowMs = rules.nowMs()
  if (token === undefined) return reject('DELEGATION_TOKEN_NOT_FOUND')
  if (isExpired(token, nowMs)) return reject('DELEGATION_TOKEN_EXPIRED')
  if (!mayRenew(token, user)) return reject('DELEGATION_TOKEN_OWNER_MISMATCH')
  const periodMs = limitRequestedMs(renewPeriodMs, rules.renewalMs)
  return decideNewExpiry(token, Math.min(token.maxTimestamp, nowMs + periodMs))
}

/** ExpireDelegationToken (40): a negative period removes the token at once. */
export function decideExpireToken(
  state: ControllerState,
  { expiryTimePeriodMs, hmac }: RequestOf<typeof expireDelegationToken>,
  user: string,
  rules: DelegationTokenRules,
): ControllerDecision<ResponseOf<typeof expireDelegationToken>> {
  const token = findToken(state, hmac, rules)
  const nowMs = rules.nowMs()
  if (token === undefined) return reject('DELEGATION_TOKEN_NOT_FOUND')
  if (!mayRenew(token, user)) return reject('DELEGATION_TOKEN_OWNER_MISMATCH')
  if (expiryTimePeriodMs < 0) {
    const { tokenId } = token
    const reply = { errorCode: 0, expiryTimestampMs: nowMs, throttleTimeMs: 0 }
    return { records: [{ type: 'RemoveDelegationTokenRecord', tokenId }], reply }
  }
  if (isExpired(token, nowMs)) return reject('DELEGATION_TOKEN_EXPIRED')
  return decideNewExpiry(token, Math.min(token.maxTimestamp, nowMs + expiryTimePeriodMs))
}

const decideNewExpiry = (token: DelegationToken, expirationTimestamp: number): ControllerDecision<RenewResponse> => ({
  records: [{ ...token, type: 'DelegationTokenRecord', expirationTimestamp }],
  reply: { errorCode: 0, expiryTimestampMs: expirationTimestamp, throttleTimeMs: 0 },
})

const findToken = ({ image }: ControllerState, hmac: Uint8Array, rules: DelegationTokenRules): DelegationToken | undefined =>
  [...image.delegationTokens.values()].find(({ tokenId }) => rules.equals(rules.keyOf(tokenId), hmac))

const isExpired = ({ expirationTimestamp, maxTimestamp }: DelegationToken, nowMs: number): boolean =>
  maxTimestamp < nowMs || expirationTimestamp < nowMs

/** Only the owner and the renewers may renew or expire a token. As in Kafka, having requested it on the owner's behalf is not enough. */
export const mayRenew = ({ owner, renewers }: DelegationToken, user: string): boolean => [owner, ...renewers].includes(user)

const splitPrincipal = (principal: string): [type: string, name: string] => {
  const colon = principal.indexOf(':')
  return [principal.slice(0, colon), principal.slice(colon + 1)]
}

/** Splits a principal such as `User:alice` into the fields of a response. */
export function parseTokenOwner(owner: string): { principalType: string; principalName: string } {
  const [principalType, principalName] = splitPrincipal(owner)
  return { principalType, principalName }
}

export function parseTokenRequester(requester: string): {
  tokenRequesterPrincipalType: string
  tokenRequesterPrincipalName: string
} {
  const [tokenRequesterPrincipalType, tokenRequesterPrincipalName] = splitPrincipal(requester)
  return { tokenRequesterPrincipalType, tokenRequesterPrincipalName }
}
