import type { GroupCaller } from '../coordinator/groups/common/context.ts'
import { hostOf } from './address-bytes.ts'
import type { RequestContext } from './handler.ts'

/** The client as groups store and show it: like Kafka, with a slash before the address and without a port. */
export function groupCaller(context: RequestContext): GroupCaller {
  const { clientId, remoteAddress, apiVersion } = context
  return { clientId: clientId ?? '', clientHost: `/${hostOf(remoteAddress)}`, apiVersion }
}
