import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'

/** Returns a client whose requests don't wait behind the others: a broker handles those of a connection one at a time. */
export const withConnection = (client: KafkaClient, connectionName: string): KafkaClient =>
  withSend(client, (api, body, to, options) => client.send(api, body, to, { connectionName, ...options }))

/** Returns a proxy of the client with `send` replaced. */
export function withSend(client: KafkaClient, send: KafkaClient['send']): KafkaClient {
  return new Proxy(client, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name)
      if (name === 'send') return send
      // The methods of the client use its private fields, which a proxy does not have.
      return typeof member === 'function' ? member.bind(target) : member
    },
  })
}
