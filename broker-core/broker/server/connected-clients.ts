import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { joinGroup } from '../../kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../kafka/protocol/messages/12-heartbeat.ts'
import { initProducerId } from '../../kafka/protocol/messages/22-init-producer-id.ts'
import { consumerGroupHeartbeat } from '../../kafka/protocol/messages/68-consumer-group-heartbeat.ts'
import type { Handler, RequestContext } from './handler.ts'

/** A member of a consumer group, and the connection of its last request. */
export interface ConnectedMember {
  readonly groupId: string
  readonly memberId: string
  readonly protocol: 'classic' | 'consumer'
  readonly isClosed: RequestContext['isClosed']
}

/** Further clients are not remembered, and count as connected. */
const clientsMax = 10_000

/**
 * Which members of groups and which transactional producers are still connected. The coordinators know only sessions, and a program
 * that was killed has one for up to a minute.
 */
export class ConnectedClients {
  readonly #members = new Map<string, ConnectedMember>()
  readonly #producers = new Map<string, RequestContext['isClosed']>()

  /** Passes requests on, and remembers who sent them. */
  watched(handlers: readonly Handler[]): Handler[] {
    return handlers.map(handler => ({
      ...handler,
      handle: async (request, context) => {
        const response = await handler.handle(request, context)
        if (response !== undefined) this.#remember(handler, request, response, context)
        return response
      },
    }))
  }

  /** Members whose connection has been closed. Each is returned once. */
  takeLostMembers(): readonly ConnectedMember[] {
    const lost = [...this.#members.values()].filter(member => member.isClosed())
    for (const { memberId } of lost) this.#members.delete(memberId)
    return lost
  }

  /** The transactional ids of producers that are connected. */
  transactionalIds(): readonly string[] {
    return [...this.#producers].flatMap(([id, isClosed]) => (isClosed() ? [] : [id]))
  }

  #remember({ api }: Handler, request: unknown, response: unknown, { isClosed }: RequestContext): void {
    if (api.key === initProducerId.key) {
      const { transactionalId } = request as RequestOf<typeof initProducerId>
      if (transactionalId !== null && hasRoom(this.#producers, it => it())) this.#producers.set(transactionalId, isClosed)
      return
    }
    const protocol = api.key === consumerGroupHeartbeat.key ? 'consumer' : 'classic'
    const { groupId } = request as RequestOf<typeof heartbeat>
    const { memberId } = (api.key === heartbeat.key ? request : response) as ResponseOf<typeof joinGroup>
    if (memberId && hasRoom(this.#members, it => it.isClosed()))
      this.#members.set(memberId, { groupId, memberId, protocol, isClosed })
  }
}

/** Makes room by forgetting clients that have disconnected. */
function hasRoom<T>(clients: Map<string, T>, isGone: (client: T) => boolean): boolean {
  if (clients.size < clientsMax) return true
  for (const [id, client] of clients) if (isGone(client)) clients.delete(id)
  return clients.size < clientsMax
}
