import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import {
  type DelegationToken,
  mayRenew,
  parseTokenOwner,
  parseTokenRequester,
} from '../../controller/decisions/delegation-tokens.ts'
import type { MetadataImage } from '../../controller/image.ts'
import { describeDelegationToken } from '../../../kafka/protocol/messages/41-describe-delegation-token.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'
import { type TokenGate, tokenError, tokenInVersion } from './38-create-delegation-token.ts'

interface DescribeTokensDeps extends TokenGate {
  image(): MetadataImage
  keyOf(tokenId: string): Uint8Array
}

/** DescribeDelegationToken (41): the user's own tokens, those it asked for or may renew, and others with permission. */
export function describeDelegationTokenHandler(deps: DescribeTokensDeps): Handler<typeof describeDelegationToken> {
  return handler(describeDelegationToken, ({ owners }, context) => {
    const error = tokenError(deps, context)
    if (error !== undefined) return { errorCode: error, tokens: [], throttleTimeMs: 0 }
    const wanted = owners?.map(({ principalName, principalType }) => `${principalType}:${principalName}`)
    const tokens = [...deps.image().delegationTokens.values()]
      .filter(token => wanted === undefined || wanted.some(user => isConcerned(token, user)))
      .filter(token => maySee(token, context))
      .map(token => ({
        ...parseTokenOwner(token.owner),
        ...parseTokenRequester(token.requester),
        issueTimestamp: token.issueTimestamp,
        expiryTimestamp: token.expirationTimestamp,
        maxTimestamp: token.maxTimestamp,
        tokenId: token.tokenId,
        hmac: deps.keyOf(token.tokenId),
        renewers: token.renewers.map(parseTokenOwner),
      }))
    return { errorCode: 0, tokens: tokens.map(token => tokenInVersion(token, context)), throttleTimeMs: 0 }
  })
}

/** Whether the user owns the token, asked for it, or may renew it. */
const isConcerned = (token: DelegationToken, user: string): boolean => token.requester === user || mayRenew(token, user)

function maySee(token: DelegationToken, { access, principal }: RequestContext): boolean {
  if (isConcerned(token, principal)) return true
  if (access === undefined) return false
  return (
    access.may(aclOperation.describe, aclResource.delegationToken, token.tokenId, true) ||
    access.may(aclOperation.describeTokens, aclResource.user, token.owner, true)
  )
}
