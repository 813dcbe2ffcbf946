import type { Access } from '../server/access.ts'
import type { RequestOrigin } from '../server/dispatch.ts'
import type { BrokerSecurity } from './broker-security.ts'

type AccessOf = (caller: RequestOrigin, clientId: string | null) => Access | undefined

/** For a dispatch: what each connection may do, decided once for each until something changes. The authorizer may come later. */
export function accessChecks(security: Pick<BrokerSecurity, 'authorizer'>): { readonly accessOf: AccessOf } {
  const known = new WeakMap<RequestOrigin, { readonly principal: string; readonly access: Access }>()
  return {
    accessOf(caller, clientId) {
      const { authorizer } = security
      if (authorizer === undefined) return undefined
      const { principal, remoteAddress } = caller
      const present = known.get(caller)
      if (present?.principal === principal) return present.access
      const access = authorizer.accessOf({ principal, remoteAddress, clientId })
      known.set(caller, { principal, access })
      return access
    },
  }
}
