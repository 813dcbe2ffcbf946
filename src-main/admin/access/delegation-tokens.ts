import { signalOf } from '../../../broker-core/client/admin/controller-call.ts'
import { KafkaClientError, throwOnError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import { createDelegationToken } from '../../../broker-core/kafka/protocol/messages/38-create-delegation-token.ts'
import { renewDelegationToken } from '../../../broker-core/kafka/protocol/messages/39-renew-delegation-token.ts'
import { expireDelegationToken } from '../../../broker-core/kafka/protocol/messages/40-expire-delegation-token.ts'
import { describeDelegationToken } from '../../../broker-core/kafka/protocol/messages/41-describe-delegation-token.ts'
import { notFound, toFailure } from '../../base/failures.ts'
import type { TokensView } from '../../contract/views/access.ts'

const anyBroker = { to: 'any' } as const
/** Selects the brokers' default period or, in an expiry request, immediate expiry. */
const unspecified = -1

const describeTokens = (client: KafkaClient, options: RetryOptions) =>
  client.retry(async () => {
    const reply = await client.send(describeDelegationToken, { owners: null }, anyBroker, signalOf(options))
    throwOnError(reply.errorCode, { api: describeDelegationToken.name })
    return reply.tokens
  }, options)

const formatPrincipal = ({ principalName, principalType }: { principalType: string; principalName: string }): string =>
  `${principalType}:${principalName}`

const parsePrincipal = (principal: string) => ({
  principalType: principal.slice(0, principal.indexOf(':')),
  principalName: principal.slice(principal.indexOf(':') + 1),
})

/** Lists the tokens that the client's user may describe, without their secrets. */
export async function listTokens(client: KafkaClient, options: RetryOptions): Promise<TokensView> {
  try {
    const tokens = (await describeTokens(client, options)).map(token => ({
      tokenId: token.tokenId,
      owner: formatPrincipal(token),
      renewers: token.renewers.map(formatPrincipal),
      // Before Kafka 3.3, only the owner could request a token.
      requester: token.tokenRequesterPrincipalName
        ? `${token.tokenRequesterPrincipalType}:${token.tokenRequesterPrincipalName}`
        : formatPrincipal(token),
      expiresMs: token.expiryTimestamp,
      endsMs: token.maxTimestamp,
    }))
    return { kind: 'listed', tokens }
  } catch (error) {
    const code = error instanceof KafkaClientError ? error.code : undefined
    if (code === 'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED') return { kind: 'not-signed-in' }
    if (code === 'DELEGATION_TOKEN_AUTH_DISABLED') return { kind: 'disabled' }
    if (code === 'UNSUPPORTED_VERSION') return { kind: 'disabled', unsupported: toFailure(error).message }
    throw error
  }
}

interface TokenRequest {
  readonly owner: string | null
  readonly renewers: readonly string[]
  readonly lifeMs: number | null
}

/**
 * Returns the owner fields of a CreateDelegationToken request. Without an owner, they are null, and the token belongs to the requester.
 * Versions before 3 lack these fields, so there they must keep their default, the empty string.
 */
export function ownerFields(owner: ReturnType<typeof parsePrincipal> | undefined, version: number) {
  const noOwner = version < 3 ? '' : null
  return { ownerPrincipalType: owner?.principalType ?? noOwner, ownerPrincipalName: owner?.principalName ?? noOwner }
}

/** Returns the token id. The request is not retried after a disconnect, because that could create a second token. */
export async function createToken(
  client: KafkaClient,
  { lifeMs, owner, renewers }: TokenRequest,
  options: RetryOptions,
): Promise<string> {
  const body = (version: number) => ({
    ...ownerFields(owner === null ? undefined : parsePrincipal(owner), version),
    renewers: renewers.map(parsePrincipal),
    maxLifetimeMs: lifeMs ?? unspecified,
  })
  const reply = await client.send(createDelegationToken, body, anyBroker, signalOf(options))
  throwOnError(reply.errorCode, { api: createDelegationToken.name })
  return reply.tokenId
}

/** Looks up a token's HMAC, by which brokers identify it. The UI only knows the id. Throws NOT_FOUND. */
export async function fetchTokenHmac(client: KafkaClient, tokenId: string, options: RetryOptions): Promise<Uint8Array> {
  const token = (await describeTokens(client, options)).find(it => it.tokenId === tokenId)
  if (token === undefined) throw notFound(`there is no delegation token ${tokenId}`)
  return token.hmac
}

export async function renewToken(
  client: KafkaClient,
  { periodMs, tokenId }: { readonly tokenId: string; readonly periodMs: number | null },
  options: RetryOptions,
): Promise<void> {
  const body = { hmac: await fetchTokenHmac(client, tokenId, options), renewPeriodMs: periodMs ?? unspecified }
  const reply = await client.send(renewDelegationToken, body, anyBroker, signalOf(options))
  throwOnError(reply.errorCode, { api: renewDelegationToken.name })
}

export async function expireToken(client: KafkaClient, tokenId: string, options: RetryOptions): Promise<void> {
  const body = { hmac: await fetchTokenHmac(client, tokenId, options), expiryTimePeriodMs: unspecified }
  const reply = await client.send(expireDelegationToken, body, anyBroker, signalOf(options))
  throwOnError(reply.errorCode, { api: expireDelegationToken.name })
}
