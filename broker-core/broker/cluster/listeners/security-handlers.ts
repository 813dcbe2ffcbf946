// Lists the request handlers for SASL, ACLs, SCRAM credentials and delegation tokens. Every listener authenticates and describes
// locally. A change, such as CreateAcls, is forwarded by a client listener and applied by the controller listener.
// The `…NoAclsHandler`s respond when no authorizer is configured. The `checked…` wrappers reject invalid token requests first.
import { createAcls } from '../../../kafka/protocol/messages/30-create-acls.ts'
import { deleteAcls } from '../../../kafka/protocol/messages/31-delete-acls.ts'
import { createDelegationToken } from '../../../kafka/protocol/messages/38-create-delegation-token.ts'
import { renewDelegationToken } from '../../../kafka/protocol/messages/39-renew-delegation-token.ts'
import { expireDelegationToken } from '../../../kafka/protocol/messages/40-expire-delegation-token.ts'
import type { BrokerSecurity } from '../../security/broker-security.ts'
import type { Handler } from '../../server/handler.ts'
import { saslHandshakeHandler } from '../../server/handlers/17-sasl-handshake.ts'
import { describeAclsHandler } from '../../server/handlers/29-describe-acls.ts'
import { createAclsHandler, createNoAclsHandler } from '../../server/handlers/30-create-acls.ts'
import { deleteAclsHandler, deleteNoAclsHandler } from '../../server/handlers/31-delete-acls.ts'
import { saslAuthenticateHandler } from '../../server/handlers/36-sasl-authenticate.ts'
import { checkedCreateTokenHandler, createDelegationTokenHandler } from '../../server/handlers/38-create-delegation-token.ts'
import {
  checkedChangeTokenHandler,
  expireDelegationTokenHandler,
  renewDelegationTokenHandler,
} from '../../server/handlers/39-renew-delegation-token.ts'
import { describeDelegationTokenHandler } from '../../server/handlers/41-describe-delegation-token.ts'
import { describeUserScramCredentialsHandler } from '../../server/handlers/50-describe-user-scram-credentials.ts'
import { forwardedHandler } from '../../server/handlers/forwarded.ts'
import type { MetadataNode } from '../metadata-node.ts'

interface SecurityParts {
  /** This node's copy of the metadata (the image), its controller, and its `channel` to the active controller. */
  readonly node: MetadataNode
  readonly security: BrokerSecurity
}

/** The security APIs that both kinds of listener handle locally. */
export function localSecurityHandlers({ node, security }: SecurityParts): Handler[] {
  const image = () => node.metadata.image()
  return [
    saslHandshakeHandler(),
    saslAuthenticateHandler(),
    describeAclsHandler({ hasAuthorizer: () => security.authorizer !== undefined, image }),
    describeDelegationTokenHandler({ ...security.tokens, image }),
    describeUserScramCredentialsHandler({ image }),
  ]
}

/** For client listeners: forwards changes of ACLs and delegation tokens to the active controller. */
export function forwardingSecurityHandlers({ node: { channel }, security: { tokens } }: SecurityParts): Handler[] {
  return [
    chooseByAuthorizer(forwardedHandler(createAcls, channel), createNoAclsHandler()),
    chooseByAuthorizer(forwardedHandler(deleteAcls, channel), deleteNoAclsHandler()),
    checkedCreateTokenHandler(tokens, forwardedHandler(createDelegationToken, channel)),
    checkedChangeTokenHandler(renewDelegationToken, tokens, forwardedHandler(renewDelegationToken, channel)),
    checkedChangeTokenHandler(expireDelegationToken, tokens, forwardedHandler(expireDelegationToken, channel)),
  ]
}

/** For the controller listener: applies changes of ACLs and delegation tokens. */
export function controllerSecurityHandlers({ node: { controller }, security: { tokens } }: SecurityParts): Handler[] {
  return [
    chooseByAuthorizer(createAclsHandler(controller), createNoAclsHandler()),
    chooseByAuthorizer(deleteAclsHandler(controller), deleteNoAclsHandler()),
    checkedCreateTokenHandler(tokens, createDelegationTokenHandler(controller, tokens)),
    checkedChangeTokenHandler(renewDelegationToken, tokens, renewDelegationTokenHandler(controller, tokens)),
    checkedChangeTokenHandler(expireDelegationToken, tokens, expireDelegationTokenHandler(controller, tokens)),
  ]
}

/** Chooses the handler for each request, because an authorizer can be added while the broker is running. */
function chooseByAuthorizer(withAuthorizer: Handler, withoutAuthorizer: Handler): Handler {
  return {
    ...withAuthorizer,
    handle(request, context) {
      const hasAuthorizer = context.access !== undefined
      return (hasAuthorizer ? withAuthorizer : withoutAuthorizer).handle(request, context)
    },
  }
}
