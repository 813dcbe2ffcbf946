import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'

/** Returns a proxy of the client with `send` replaced. */
export function withSend(client: KafkaClient, send: KafkaClient['send']): KafkaClient {
  return new Proxy(client, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name)
      // The methods of the client use its private fields, which a proxy does not have.
      return name === 'send' ? send : typeof member === 'function' ? member.bind(target) : member
    },
  })
}
