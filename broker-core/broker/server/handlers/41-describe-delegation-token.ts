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

/** `TokenGate` tells whether delegation tokens are enabled, and whether this connection may send requests about them. */
interface DescribeTokensDeps extends TokenGate {
  image(): MetadataImage
  /** Returns the token's HMAC, which is its password. */
  keyOf(tokenId: string): Uint8Array
}

/** DescribeDelegationToken (41): lists the tokens that the user owns, has requested or may renew, and those that an ACL lets it see. */
export function describeDelegationTokenHandler(deps: DescribeTokensDeps): Handler<typeof describeDelegationToken> {
  return handler(describeDelegationToken, ({ owners }, context) => {
    const error = tokenError(deps, context)
    if (error !== undefined) return { errorCode: error, tokens: [], throttleTimeMs: 0 }
    const requestedUsers = owners?.map(({ principalName, principalType }) => `${principalType}:${principalName}`)
    const tokens = [...deps.image().delegationTokens.values()]
      .filter(token => requestedUsers === undefined || requestedUsers.some(user => isInvolved(token, user)))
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
    // `tokenInVersion` clears the requester for response versions that have no field for it.
    return { errorCode: 0, tokens: tokens.map(token => tokenInVersion(token, context)), throttleTimeMs: 0 }
  })
}

/** Whether the user owns the token, has requested it, or may renew it. */
const isInvolved = (token: DelegationToken, user: string): boolean => token.requester === user || mayRenew(token, user)

function maySee(token: DelegationToken, { access, principal }: RequestContext): boolean {
  if (isInvolved(token, principal)) return true
  // Without an authorizer (`access`), no ACL can reveal the tokens of others.
  if (access === undefined) return false
  // The client has not requested this particular token, so a denial is not recorded.
  const isQuiet = true
  return (
    access.may(aclOperation.describe, aclResource.delegationToken, token.tokenId, isQuiet) ||
    access.may(aclOperation.describeTokens, aclResource.user, token.owner, isQuiet)
  )
}
