import { joinBytes } from '../../../../broker-core/kafka/base/bytes/join-bytes.ts'
import type { Endpoint } from '../../../../broker-core/kafka/env/network.ts'
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { defaultPrincipal } from '../../../../broker-core/kafka/protocol/embedded/default-principal.ts'
import { decodeResponse, encodeRequest } from '../../../../broker-core/kafka/protocol/frames.ts'
import { encodeVersioned } from '../../../../broker-core/kafka/protocol/message.ts'
import { envelope } from '../../../../broker-core/kafka/protocol/messages/58-envelope.ts'
import { openConnection, type OutboundConnection } from '../../../../broker-core/kafka/wire/outbound-connection.ts'
import type { SaslCredentials } from '../../../../broker-core/kafka/wire/sasl-client.ts'
import { steadyEnv } from '../../waiting/steady-env.ts'
import { ask, type PlayedRequest } from './requests.ts'
import { passwordOf } from './users.ts'

/** The listeners of a node. Only the plaintext listener never requires authentication. */
export interface Listeners {
  readonly plain: Endpoint
  readonly secured: Endpoint
  readonly controller: Endpoint
}

/** Sends requests as one user. */
export interface Caller {
  /** Resolves with the response, or with a text if there is none. */
  send(played: PlayedRequest): Promise<unknown>
  close(): void
}

const env = steadyEnv()

export const passwordSignIn = (username: string): SaslCredentials => ({
  mechanism: 'PLAIN',
  username,
  password: passwordOf(username),
})

export const connect = (at: Endpoint, sasl?: SaslCredentials): Promise<OutboundConnection> =>
  openConnection(at, { clientId: 'table', requestTimeoutMs: 20_000, ...(sasl === undefined ? {} : { sasl }) }, env)

/** Connects again after the node has closed the connection. */
export function directCaller(at: Endpoint, sasl?: SaslCredentials): Caller {
  let connection: OutboundConnection | undefined
  return {
    async send({ api, request, version }) {
      if (connection?.isOpen() !== true) connection = await connect(at, sasl)
      return await connection.call(api, version, request).catch((error: Error) => `closed (${error.name})`)
    },
    close: () => connection?.close(),
  }
}

export const requestBytes = ({ api, request, version }: PlayedRequest): Uint8Array =>
  joinBytes(encodeRequest(api, version, { correlationId: 1, clientId: 'table' }, request)).subarray(4)

/** An Envelope (KIP-590) that names this user, or none. */
export function inEnvelope(played: PlayedRequest, name: string | null, tokenAuthenticated = false): PlayedRequest {
  return ask(`for ${name ?? 'no user'}`, envelope, 0, {
    requestData: requestBytes(played),
    requestPrincipal: name === null ? null : encodeVersioned(defaultPrincipal, 0, { type: 'User', name, tokenAuthenticated }),
    clientHostAddress: Uint8Array.of(127, 0, 0, 1),
  })
}

/** Acts as a broker that forwards the requests of this user to the controller. */
export function forwardingCaller(controller: Endpoint, name: string, isByToken = false): Caller {
  const broker = directCaller(controller, passwordSignIn('broker'))
  return {
    async send(played) {
      const answer = (await broker.send(inEnvelope(played, name, isByToken))) as typeof envelope.response.zero | string
      if (typeof answer === 'string') return answer
      if (answer.errorCode !== 0 || answer.responseData === null) return `envelope refused (${errorName(answer.errorCode)})`
      return decodeResponse(played.api, played.version, answer.responseData).body
    },
    close: () => broker.close(),
  }
}
