import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'

/**
 * Returns a client that sends its requests over a separate, named connection. A broker handles the requests of one connection one at a
 * time, so this keeps them from waiting behind the client's other requests.
 */
export const withConnection = (client: KafkaClient, connectionName: string): KafkaClient =>
  withSend(client, (api, body, to, options) => client.send(api, body, to, { connectionName, ...options }))

/** Returns a proxy of the client with `send` replaced. */
export function withSend(client: KafkaClient, send: KafkaClient['send']): KafkaClient {
  return new Proxy(client, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name)
      if (name === 'send') return send
      // Methods are bound to the real client, because they use its private fields, which a proxy does not have.
      return typeof member === 'function' ? member.bind(target) : member
    },
  })
}
